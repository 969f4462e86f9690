using System.CommandLine;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Setup;

/// <summary><c>clusterctl install</c>.</summary>
internal sealed class InstallCommand(CommonOptions common, CliConsole console)
{
    /// <summary>Several rounds of probes.</summary>
    private static readonly TimeSpan s_joinTimeout = TimeSpan.FromMinutes(3);

    private readonly Argument<string> _share = new("share")
    {
        Description = "A NODE.share from 'clusterctl init' or 'clusterctl share', or - for standard input.",
        HelpName = "FILE",
    };

    private readonly Option<string?> _ssh = new("--ssh")
    {
        Description = "Install on this machine through ssh. Default: install here.",
        HelpName = "USER@HOST",
    };

    private readonly Option<string[]> _sshOptions = RemoteCtl.SshOptions();
    private readonly Option<bool> _sudo = RemoteCtl.SudoOption();

    private readonly Option<bool> _replace = new("--replace")
    {
        Description = "Replace files of this same node that differ, and keep a backup. Nothing is restarted.",
    };

    private readonly Option<bool> _noStart = new("--no-start") { Description = "Do not enable or start the services." };

    private readonly Option<string?> _root = new("--root")
    {
        Description = "Keep the node's configuration, data and sockets below this folder, and start nothing.",
        HelpName = "DIR",
    };

    private readonly Option<string?> _daemon = DaemonCheck.Option();

    public Command Build()
    {
        var command = new Command("install", "Install a node's share in /etc/cluster, then enable and start its services.")
        {
            _share, _ssh, _sshOptions, _sudo, _replace, _noStart, _root, _daemon,
        };
        command.SetAction((result, cancellation) => SetupOutput.GuardAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        // An unset shell variable must not turn a trial into an installation on this machine.
        if (new[] { _root, _daemon }.FirstOrDefault(option => result.GetValue(option) is "") is { } empty)
        {
            throw new CliException(ExitCode.Usage, $"{empty.Name} is empty. Give a path.");
        }

        string source = result.GetRequiredValue(_share);
        Share share = source == "-"
            ? Share.Parse(PrivateFiles.Read(console.In, "Standard input", Share.MaxLength), "Standard input")
            : Share.Parse(PrivateFiles.Read(source, Share.MaxLength), source);
        string[] options = result.GetValue(_sshOptions) ?? [];
        if (result.GetValue(_ssh) is { } destination)
        {
            ProgramRun remote = await new RemoteCtl(destination, options, result.GetValue(_sudo))
                .RunAsync("install -", Forwarded(result), share.ToJson(), console, cancellation).ConfigureAwait(false);
            console.Error.Write(remote.Error);
            console.Out.Write(remote.Output);
            return remote.Code;
        }

        return options.Length > 0 || result.GetValue(_sudo)
            ? throw new CliException(ExitCode.Usage, "--ssh-option and --sudo need --ssh.")
            : await InstallAsync(share, result, cancellation).ConfigureAwait(false);
    }

    private IEnumerable<string> Forwarded(ParseResult result) =>
    [
        .. new[] { _replace, _noStart, common.Json }.Where(option => result.GetValue(option)).Select(option => option.Name),
        .. new[] { _root, _daemon }.Where(option => result.GetValue(option) is not null)
            .SelectMany(option => new[] { option.Name, result.GetValue(option)! }),
    ];

    private async Task<int> InstallAsync(Share share, ParseResult result, CancellationToken cancellation)
    {
        string? root = result.GetValue(_root);
        NodePlaces places = NodePlaces.Below(root);
        if (places == NodePlaces.Machine && !Environment.IsPrivilegedProcess)
        {
            throw new CliException(ExitCode.Refused, $"Only root can install {share.Node}. Use sudo, or with --ssh add --sudo.");
        }

        bool starts = root is null && !result.GetValue(_noStart);
        if (starts)
        {
            Services.RequireAddress(share);
            Services.RequireDevices(share);
        }

        DaemonCheck check = DaemonCheck.Find(result.GetValue(_daemon), console) ?? throw new CliException(
            ExitCode.Refused, "This machine has no clusterd. Install the package first, or name the program with --clusterd.");
        Installation done =
            await new Installer(places, check).RunAsync(share, result.GetValue(_replace), cancellation).ConfigureAwait(false);
        Services? services = starts ? Services.Find(console) : null;
        await (services?.StartAsync(share, cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
        if (services is not null && share.Joining is not null)
        {
            using ApiClient api = NodePlaces.Connect(places.ApiSocket);
            await new ClusterWait(api, s_joinTimeout, console.Error).ForJoinAsync(share.Node, cancellation).ConfigureAwait(false);
        }

        string[] started = services is null ? [] : Services.UnitsOf(share);
        console.Out.WriteLine(
            result.GetValue(common.Json)
                ? Json(share, places, done, started)
                : Words.Lines(Summary(share, places, done, started)));
        return ExitCode.Ok;
    }

    private static IEnumerable<string> Summary(Share share, NodePlaces places, Installation done, string[] started)
    {
        yield return done.Written.Count > 0
            ? $"Installed node {share.Node} of cluster {share.Cluster} in {places.Configuration}."
            : $"Node {share.Node} of cluster {share.Cluster} is already installed in {places.Configuration}.";
        if (done.Backup is { } backup)
        {
            yield return $"The replaced files are in {backup}. "
                + "Running services read clusterd.yaml and lockd.env at their next start.";
        }

        yield return started.Length > 0
            ? $"Enabled and started {string.Join(" and ", started)}."
            : $"Nothing was started. To run the daemon: clusterd --config {places.Configuration}/{Share.Configuration}";
        if (started.Length > 0 && share.Joining is not null)
        {
            yield return $"{share.Node} has joined the cluster.";
        }
    }

    private static string Json(Share share, NodePlaces places, Installation done, string[] started) => new JsonObject
    {
        ["cluster"] = share.Cluster,
        ["node"] = share.Node,
        ["folder"] = places.Configuration,
        ["written"] = SetupOutput.Json(done.Written),
        ["backup"] = done.Backup,
        ["started"] = SetupOutput.Json(started),
    }.ToJsonString();
}
