namespace Cluster.Locks.UserSpace.Tests;

public sealed class CommandLineTests
{
    private static readonly string[] Needed = ["--membership-socket", "/m", "--client-socket", "/c", "--listen", "127.0.0.1:0", "--space", "a"];

    [Fact]
    public void All_that_is_needed_suffices_and_spaces_may_be_several() =>
        Assert.Empty(Server.Program.Command().Parse([.. Needed, "--space", "b", "--log-level", "Debug", "--evidence", "ObservedOff"]).Errors);

    [Fact]
    public void The_options_in_the_examples_of_the_manual_are_accepted()
    {
        string[] examples =
        [
            .. ManualBlock.In("sh").Where(block => block.Code.StartsWith("LOCKD_OPTIONS=", StringComparison.Ordinal))
                .Select(block => block.Code.Split('"')[1]),
        ];

        Assert.NotEmpty(examples);
        Assert.All(examples, options =>
            Assert.Empty(Server.Program.Command().Parse($"--membership-socket /m --client-socket /c {options}").Errors));
    }

    [Fact]
    public void The_page_of_lockd_shows_its_command_line() => Assert.Null(CommandPage.Check("lockd", Server.Program.Command()));

    [Theory]
    [InlineData("--membership-socket")]
    [InlineData("--client-socket")]
    [InlineData("--listen")]
    public void What_is_missing_is_named(string option)
    {
        int at = Array.IndexOf(Needed, option);
        string[] rest = [.. Needed[..at], .. Needed[(at + 2)..]];
        Assert.Contains(Server.Program.Command().Parse(rest).Errors, e => e.Message.Contains(option, StringComparison.Ordinal));
    }

    [Fact]
    public void An_address_that_is_none_is_refused()
    {
        string[] wrong = [.. Needed];
        wrong[Array.IndexOf(Needed, "--listen") + 1] = "here";
        Assert.Contains(Server.Program.Command().Parse(wrong).Errors, e => e.Message.Contains("'here'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--late-holder", "panic")]
    [InlineData("--holder-timeout", "0")]
    [InlineData("--holder-timeout", "86401")]
    [InlineData("--max-locks-per-process", "-1")]
    [InlineData("--max-sessions-per-process", "0")]
    [InlineData("--max-memory", "4G")]
    [InlineData("--max-queued", "0")]
    public void A_policy_or_limit_that_makes_no_sense_is_refused(string option, string value) =>
        Assert.NotEmpty(Server.Program.Command().Parse([.. Needed, option, value]).Errors);

    [Fact]
    public void The_policy_and_the_limits_reach_the_settings()
    {
        System.CommandLine.RootCommand root = [];
        Server.ClientOptions options = new();
        Array.ForEach(options.All, root.Options.Add);
        Server.LockdSettings defaults = new() { ClientSocket = "/c", Listen = new(System.Net.IPAddress.Loopback, 0), Spaces = ["a"] };
        Assert.Equal(defaults, options.Apply(root.Parse(""), defaults));
        Assert.Equal(
            defaults with
            {
                Holders = new(global::Cluster.Client.LateHolder.Kill, TimeSpan.FromSeconds(5)),
                MaxLocksPerProcess = 6,
                MaxSessionsPerProcess = 7,
                MaxMemoryBytes = 8 << 20,
                MaxQueuedBytes = 9 << 20,
            },
            options.Apply(
                root.Parse("--late-holder kill --holder-timeout 5 --max-locks-per-process 6 --max-sessions-per-process 7 --max-memory 8 --max-queued 9"),
                defaults));
    }

    [Theory]
    [InlineData("8", true)]
    [InlineData("256", true)]
    [InlineData("7", false)]
    [InlineData("12", false)]
    [InlineData("264", false)]
    public void A_value_block_has_a_multiple_of_8_bytes(string bytes, bool isValid) =>
        Assert.Equal(isValid, Server.Program.Command().Parse([.. Needed, "--value-block-size", bytes]).Errors.Count == 0);

    [Theory]
    [InlineData("0.5", true)]
    [InlineData("0", true)]
    [InlineData("-1", false)]
    [InlineData("100000", false)]
    public void A_deadlock_interval_is_at_most_a_day(string seconds, bool isValid) =>
        Assert.Equal(isValid, Server.Program.Command().Parse([.. Needed, "--deadlock-interval", seconds]).Errors.Count == 0);
}
