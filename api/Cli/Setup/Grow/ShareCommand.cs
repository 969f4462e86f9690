using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// <c>clusterctl share</c>. It runs where the CA is, and has a member do the rest (<see cref="Admission"/>), so the CA's key
/// stays off the nodes, and the API need neither be reachable nor hand out secrets.
/// </summary>
internal sealed class ShareCommand(CommonOptions common, CliConsole console)
{
    private const string StepVerb = "share-step";

    private readonly ShareArguments _arguments = new();

    private readonly Option<string> _authority = new("--ca")
    {
        Description = "The folder of the cluster's CA, such as prod/ca.",
        HelpName = "DIR",
        Required = true,
    };

    private readonly Option<string?> _out = new("--out", "-o")
    {
        Description = "The folder for NODE.share. Default: the one that holds the CA's folder.",
        HelpName = "DIR",
    };

    private readonly Option<string[]> _ssh = new("--ssh")
    {
        Description = "A running member, whose configuration the node gets; may be repeated. Default: this machine.",
        HelpName = "USER@HOST",
    };

    private readonly Option<string[]> _sshOptions = RemoteCtl.SshOptions();
    private readonly Option<bool> _sudo = RemoteCtl.SudoOption();
    private readonly Option<bool> _yes = NodeOptions.Yes();

    private readonly Option<string?> _root = new("--root")
    {
        Description = "The member was installed below this folder, with 'clusterctl install --root'.",
        HelpName = "DIR",
    };

    public Command Build()
    {
        var command = new Command(
            "share", "Add or replace a node of a running cluster, with its fence devices, and write its share for 'install'.");
        _arguments.AddTo(command);
        Array.ForEach<Option>([_authority, _out, _ssh, _sshOptions, _sudo, _yes, _root], command.Add);
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    /// <summary>What runs at the other end of ssh.</summary>
    public Command BuildStep()
    {
        var command = new Command(StepVerb, "Carry out a request of 'clusterctl share' from standard input.") { _root };
        command.Hidden = true;
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(async () =>
        {
            ShareRequest request =
                Parse(PrivateFiles.Read(console.In, "Standard input", Share.MaxLength), ShareStepJson.Default.ShareRequest);
            ShareAnswer answer = await AskAsync(null, request, result, cancellation).ConfigureAwait(false);
            await console.Out.WriteLineAsync($"\n{JsonSerializer.Serialize(answer, ShareStepJson.Default.ShareAnswer)}")
                .ConfigureAwait(false);
            return ExitCode.Ok;
        }));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string folder = result.GetRequiredValue(_authority);
        string[] members = result.GetValue(_ssh) ?? [];
        string? member = members.FirstOrDefault();
        string? fault = folder is "" || result.GetValue(_out) is "" || result.GetValue(_root) is ""
                ? "--ca, --out or --root is empty. Give a path."
            : member is null && (result.GetValue(_sudo) || result.GetValue(_sshOptions) is { Length: > 0 })
                ? "--ssh-option and --sudo need --ssh."
            : result.GetValue(common.EndpointOption) is not null
                ? "--endpoint can't be used, because the API hands out no secrets. Name a member with --ssh."
            : null;
        using CertificateAuthority authority =
            fault is null ? CertificateFolder.OpenAuthority(folder) : throw new CliException(ExitCode.Usage, fault);
        ShareRequest request = _arguments.Read(result, CertificateSummary.Of(authority.Certificate).Fingerprint, console);
        var file = new ShareFile(
            result.GetValue(_out) ?? Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(folder)) ?? "",
            request.Name,
            authority);
        request = request with { SharedId = file.Earlier?.Id ?? 0 };

        ShareAnswer answer = await AskAsync(member, request, result, cancellation).ConfigureAwait(false);
        if (answer.HasJoined)
        {
            return Report(result, file.Path, file.Earlier!, answer);
        }

        request = file.Sign(request, answer) with { ConfirmedId = answer.ReplacedId };
        await TypedConfirmation.AskAsync(
            console,
            request.Name,
            $"Id {answer.ReplacedId} of {request.Name} is never used again, and its data folder becomes useless.",
            answer.ReplacedId == 0 || result.GetValue(_yes),
            cancellation).ConfigureAwait(false);
        if (request.Password is not null)
        {
            await StorePasswordAsync(members, request, answer, result, cancellation).ConfigureAwait(false);
        }

        answer = await AskAsync(member, request with { Step = ShareStep.Admit }, result, cancellation).ConfigureAwait(false);
        return Report(result, file.Path, file.Write(answer.Share!), answer);
    }

    /// <summary>Any member may have to fence the node, so each needs the password.</summary>
    private async Task StorePasswordAsync(
        string[] members, ShareRequest request, ShareAnswer first, ParseResult result, CancellationToken cancellation)
    {
        List<string> reached = [first.Member];
        foreach (string member in members.Skip(1))
        {
            reached.Add((await AskAsync(member, request, result, cancellation).ConfigureAwait(false)).Member);
        }

        if (first.Running.Except(reached).ToArray() is { Length: > 0 } missed)
        {
            throw new CliException(
                ExitCode.Usage,
                $"{string.Join(", ", missed)} could not fence {request.Name} without its BMC's password. Nothing was changed. "
                + "Give --ssh once for each running member, or omit --ipmi-password-file if the BMCs have one password.");
        }

        foreach (string? member in members.DefaultIfEmpty())
        {
            await AskAsync(member, request with { Step = ShareStep.StorePassword }, result, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<ShareAnswer> AskAsync(
        string? member, ShareRequest request, ParseResult result, CancellationToken cancellation)
    {
        string? root = result.GetValue(_root);
        if (member is null)
        {
            var model = new ModelNode(NodePlaces.Below(root));
            using ApiClient api = NodePlaces.Connect(model.ApiSocket);
            return await new Admission(api, model, request, cancellation).RunAsync().ConfigureAwait(false);
        }

        ProgramRun run = await new RemoteCtl(member, result.GetValue(_sshOptions) ?? [], result.GetValue(_sudo)).RunAsync(
            StepVerb,
            root is null ? [] : [_root.Name, root],
            JsonSerializer.Serialize(request, ShareStepJson.Default.ShareRequest),
            console,
            cancellation).ConfigureAwait(false);

        // A login script may print lines before the answer.
        return run.Code == ExitCode.Ok ? Parse(run.Output.TrimEnd().Split('\n')[^1], ShareStepJson.Default.ShareAnswer)
            : run.Error.Contains($"'{StepVerb}'", StringComparison.Ordinal)
                ? throw new CliException(ExitCode.Refused, $"{member} has an older clusterctl. Upgrade the package there first.")
            : throw new CliException(run.Code, $"{member}: {run.Error.Trim()}");
    }

    private static T Parse<T>(string text, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(text, type) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            // The parser's message may quote a secret.
            throw new CliException(
                ExitCode.Refused, "The other clusterctl sent an unknown message. Use the same version on both machines.");
        }
    }

    private int Report(ParseResult result, string path, Share share, ShareAnswer answer)
    {
        string[] devices = answer.Devices ?? [];
        string json = new JsonObject
        {
            ["cluster"] = share.Cluster,
            ["node"] = share.Node,
            ["id"] = share.Id,
            ["share"] = path,
            ["joined"] = answer.HasJoined,
            ["devices"] = SetupOutput.Json(devices),
            ["warnings"] = SetupOutput.Json(answer.Notes),
        }.ToJsonString();
        string[] lines = answer.HasJoined
            ? [$"{share.Node} has already joined as node {share.Id}. Nothing was changed, and its share is still {path}."]
            : [
                $"Admitted {share.Node} as node {share.Id} of cluster {share.Cluster}, configured like {answer.Member}.",
                $"Services: {string.Join(", ", Services.UnitsOf(share))}. Watchdog: {share.Joining?.Watchdog ?? "none"}. "
                    + $"Fence devices: {string.Join(", ", devices.DefaultIfEmpty("none"))}.",
                "With the package on the node, run:",
                "",
                $"  clusterctl install {path} --ssh root@{share.Host}",
                "",
                "The share holds a key and passwords: delete it afterwards.",
            ];
        common.Show(result, console, json, () => console.Out.WriteLine(Words.Lines(lines)));
        Array.ForEach(answer.Notes, note => console.Error.WriteLine(Words.Safe($"warning: {note}")));
        return ExitCode.Ok;
    }
}
