using System.CommandLine;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Commands.Settings;
using Cluster.Api.Cli.History;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;
using Cluster.Fencing;
using Cluster.Fencing.PlugIns;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Cli.Tests;

/// <summary>Options, keys, queries and parameters read a duration alike.</summary>
public sealed class DurationSyntaxTests
{
    private static readonly DateTime s_now = DateTime.UnixEpoch;

    [Theory]
    [InlineData("90s")]
    [InlineData("1m30s")]
    [InlineData("1.5 min")]
    [InlineData("1 minute 30 seconds")]
    [InlineData("90_000ms")]
    [InlineData("9e1sec")]
    [InlineData("0d.025h")]
    public async Task Every_place_takes_every_spelling(string text)
    {
        TimeSpan expected = TimeSpan.FromSeconds(90);
        Assert.Matches(DurationText.Pattern, text);
        Assert.Equal(90_000u, SettingText.Parse([$"timing.lease={text}"]).Timing!.LeaseMs);
        Assert.Equal(90_000, OffTimeoutMs(text));
        Assert.Equal(s_now - expected, SinceText.Parse(text, "--since", s_now));
        Assert.Equal(expected, QueryValues.Duration(text, "wait", expected));
        Assert.Equal(expected, WatchdogOptions.From(Device(text)).Margin);
        Assert.Equal(expected, PillOptions.From(Device(text)).Margin);
        Assert.Empty(await ErrorsAsync(Device(text)));
        Assert.All(InSeconds(), option => Assert.Equal(90, Read(option, text)));
    }

    [Theory]
    [InlineData("s")]
    [InlineData("-1s")]
    [InlineData("1m-30s")]
    [InlineData("1m30")]
    [InlineData("1,5s")]
    [InlineData("1.2.3s")]
    [InlineData("1M")]
    [InlineData("NaN")]
    [InlineData("Infinity")]
    [InlineData("1e999s")]
    [InlineData("99999999999999999999d")]
    public async Task Every_place_refuses_nonsense_and_overflow(string text)
    {
        Assert.Throws<CliException>(() => SettingText.Parse([$"timing.leaseMs={text}"]));
        Assert.Throws<CliException>(() => OffTimeoutMs(text));
        Assert.Throws<CliException>(() => SinceText.Parse(text, "--since", s_now));
        Assert.Throws<ProblemException>(() => QueryValues.Duration(text, "wait", TimeSpan.MaxValue));
        Assert.Throws<FenceConfigurationException>(() => WatchdogOptions.From(Device(text)));
        Assert.Contains($"'margin' is '{text}'", Assert.Single(await ErrorsAsync(Device(text))), StringComparison.Ordinal);
        Assert.All(InSeconds(), option => Assert.Null(Read(option, text)));
    }

    [Fact]
    public void A_bare_number_keeps_its_unit()
    {
        Assert.Equal(TimeSpan.FromSeconds(5), WatchdogOptions.From(Device("5")).Margin);
        Assert.Equal(TimeSpan.FromMilliseconds(5), PillOptions.From(Device("5")).Margin);
        Assert.All(InSeconds(), option => Assert.Equal(5, Read(option, "5")));
        Assert.Throws<CliException>(() => OffTimeoutMs("5"));
    }

    [Theory]
    [InlineData("--minutes", "2h", 120.0)]
    [InlineData("--days", "48h", 2.0)]
    [InlineData("--days", "36500", 36500.0)]
    [InlineData("--days", "36h", null)]
    [InlineData("--watchdog-timeout", "1500ms", null)]
    [InlineData("--kill-after", "1,000", 1000.0)]
    public void An_option_counts_in_its_own_unit_and_does_not_round(string name, string text, double? expected) =>
        Assert.All(Options(option => option.Name == name), option => Assert.Equal(expected, Read(option, text)));

    [Fact]
    public void Longer_ago_than_the_calendar_reaches_is_its_start() =>
        Assert.Equal(DateTime.MinValue, SinceText.Parse("4294967295d", "--since", s_now));

    [Theory]
    [InlineData("1m30s", "90")]
    [InlineData("250 msec", "0.25")]
    [InlineData("1.5m", "1.5m")]
    public void A_plug_in_gets_only_the_spellings_of_its_contract(string text, string expected) =>
        Assert.Equal(expected, PlugInDurations.Simplify(Device(text), WatchdogOptions.Parameters).Parameters["margin"]);

    private static FenceDevice Device(string margin) =>
        new("d", "poison-pill", ["n1"], new Dictionary<string, string> { ["margin"] = margin, ["devices"] = "/no/such/disk" });

    private static async Task<IReadOnlyList<string>> ErrorsAsync(FenceDevice device) =>
        (await new FenceAgentRegistry([new PoisonPillAgentFactory("c", "n2")])
            .CheckAsync(device, new SecretSource("/"), TestContext.Current.CancellationToken)).Errors;

    private static long? OffTimeoutMs(string text)
    {
        (DeviceOptions options, Command command) = (new(), new("add"));
        options.AddTo(command);
        return options.Apply(command.Parse(["--off-timeout", text]), new FenceDeviceSpec { Agent = "manual" }).OffTimeoutMs;
    }

    private static double? Read(Option option, string text) =>
        new Command("test") { option }.Parse([option.Name, text]) is { Errors: [] } parsed
            ? parsed.GetValue((Option<double?>)option)
            : null;

    private static Option[] InSeconds() => Options(option => option.HelpName == "SECONDS");

    private static Option[] Options(Func<Option, bool> isWanted)
    {
        var console = new CliConsole(TextWriter.Null, TextWriter.Null, TextReader.Null, false, false, 80, _ => null);
        Option[] found = [.. Below(CommandLine.Build(new CommonOptions(), console)).Where(isWanted)];
        Assert.NotEmpty(found);
        return found;

        static IEnumerable<Option> Below(Command command) => command.Options.Concat(command.Subcommands.SelectMany(Below));
    }
}
