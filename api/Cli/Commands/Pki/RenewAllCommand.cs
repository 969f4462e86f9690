using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Commands.Pki;

/// <summary><c>clusterctl pki renew-all</c>. It runs where the CA is, and no key leaves its machine.</summary>
internal sealed class RenewAllCommand(CommonOptions common, CliConsole console)
{
    private const string StepVerb = "renew-step";

    private readonly Option<string> _authority = new("--ca")
    {
        Description = "The folder of the cluster's CA, such as prod/ca.",
        HelpName = "DIR",
        Required = true,
    };

    private readonly Option<string[]> _ssh = new("--ssh")
    {
        Description = "A node; may be repeated. The other nodes are reached at their first address, as the same user.",
        HelpName = "USER@HOST",
        Required = true,
    };

    private readonly DurationOption _within = new("--within")
    {
        Description = "Renew the certificates that expire within this many days.",
        Unit = TimeSpan.FromDays(1),
        IsWhole = true,
        DefaultValueFactory = _ => 90,
        HelpName = "N",
    };

    private readonly Option<bool> _withoutQuorum = new("--without-quorum")
    {
        Description = "Renew even if no node has quorum, such as after the certificates have expired.",
    };

    private readonly Option<string?> _root = new("--root")
    {
        Description = "The nodes were installed below this folder, with 'clusterctl install --root'.",
        HelpName = "DIR",
    };

    private readonly DurationOption _days = PkiCommand.Days(CertificateAuthority.DefaultNodeDays);
    private readonly Option<string[]> _sshOptions = RemoteCtl.SshOptions();
    private readonly Option<bool> _sudo = RemoteCtl.SudoOption();

    public Command Build()
    {
        var command = new Command("renew-all", "Renew the certificates of all nodes through ssh, if they expire soon.")
        {
            _authority, _ssh, _sshOptions, _sudo, _within, _days, _withoutQuorum, _root,
        };
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    /// <summary>What runs at the other end of ssh.</summary>
    public Command BuildStep()
    {
        var command = new Command(StepVerb, "Carry out a request of 'clusterctl pki renew-all' from standard input.") { _root };
        command.Hidden = true;
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(async () =>
        {
            var step = new RenewalStep(NodePlaces.Below(Root(result)));
            if (PrivateFiles.Read(console.In, "Standard input", Share.MaxLength) is { Length: > 0 } certificate)
            {
                step.Install(certificate);
            }

            RenewalFacts facts = await step.ReadAsync(cancellation).ConfigureAwait(false);
            await console.Out.WriteLineAsync($"\n{JsonSerializer.Serialize(facts, RenewalJson.Default.RenewalFacts)}")
                .ConfigureAwait(false);
            return ExitCode.Ok;
        }));
        return command;
    }

    private string? Root(ParseResult result) => result.GetValue(_root) is ""
        ? throw new CliException(ExitCode.Usage, "--root is empty. Give a path.")
        : result.GetValue(_root);

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string[] arguments = Root(result) is { } root ? [_root.Name, root] : [];
        string[] given = result.GetValue(_sshOptions) ?? [];
        string[] options = console.Interactive ? given : [.. given, "BatchMode=yes"];
        async Task<RenewalFacts> AskAsync(string destination, string input) => Parse(
            await new RemoteCtl(destination, options, result.GetValue(_sudo))
                .RunAsync(StepVerb, arguments, input, console, cancellation).ConfigureAwait(false));

        using CertificateAuthority authority = CertificateFolder.OpenAuthority(result.GetRequiredValue(_authority));
        var renewal = new Renewal(authority, AskAsync)
        {
            Days = _days.Read(result).Days,
            Within = _within.Read(result),
            NeedsQuorum = !result.GetValue(_withoutQuorum),
        };
        List<(string Node, string Outcome, string Detail)> nodes =
            await renewal.RunAsync(result.GetRequiredValue(_ssh), DateTimeOffset.UtcNow).ConfigureAwait(false);
        JsonNode?[] rows = [.. nodes.Select(
            each => new JsonObject { ["node"] = each.Node, ["outcome"] = each.Outcome, ["detail"] = each.Detail })];
        string json = new JsonObject { ["nodes"] = new JsonArray(rows) }.ToJsonString();
        common.Show(result, console, json, () => nodes.ForEach(each =>
            (each.Outcome == Renewal.Failed ? console.Error : console.Out)
                .WriteLine(Words.Safe($"{each.Node} {each.Outcome}: {each.Detail.ReplaceLineEndings(" ")}"))));
        return nodes.Exists(each => each.Outcome == Renewal.Failed) ? ExitCode.Refused : ExitCode.Ok;
    }

    private static RenewalFacts Parse(ProgramRun run)
    {
        const string Mismatch = "Its clusterctl is of another version. Upgrade the package there first.";
        if (run.Code != ExitCode.Ok)
        {
            bool isOlder = run.Error.Contains($"'{StepVerb}'", StringComparison.Ordinal);
            throw new CliException(run.Code, isOlder ? Mismatch : run.Error.Trim());
        }

        try
        {
            // A login script may print lines before the answer.
            return JsonSerializer.Deserialize(run.Output.TrimEnd().Split('\n')[^1], RenewalJson.Default.RenewalFacts)
                ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new CliException(ExitCode.Refused, Mismatch);
        }
    }
}
