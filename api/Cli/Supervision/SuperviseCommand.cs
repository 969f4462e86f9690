using System.CommandLine;
using System.Runtime.InteropServices;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Supervision;
using Cluster.Client;
using Cluster.Fencing;
using Cluster.Linux;

namespace Cluster.Api.Cli.Supervision;

/// <summary><c>clusterctl service supervise</c>, the program of the unit <c>cluster-services</c>.</summary>
internal sealed class SuperviseCommand(CommonOptions common, CliConsole console)
{
    public const string Name = "supervise";

    private readonly Option<string> _members =
        PathOption("--membership-socket", MembershipClient.DefaultSocketPath, "The daemon's member socket.");

    private readonly Option<string> _state = PathOption(
        "--state-directory", "/run/cluster-services", "Records the actions under way. Keep it the same until the next reboot.");

    private readonly Option<string> _ocf = PathOption("--ocf-root", "/usr/lib/ocf", "The folder that holds resource.d.");

    private readonly Option<string> _secrets =
        PathOption("--secrets-directory", "/etc/cluster", "Where the relative paths of secrets begin.");

    public Command Build()
    {
        var command = new Command(
            Name,
            "Run services on this node, as the unit cluster-services does. This lets the cluster's admins run programs as you. "
            + "SIGTERM exits and leaves the services running; SIGINT first stops those that are managed.")
        {
            _members, _state, _ocf, _secrets,
        };
        command.SetAction((result, _) => SetupOutput.GuardAsync(() => RunAsync(result)));
        return command;
    }

    private static Option<string> PathOption(string name, string otherwise, string description) =>
        new(name) { Description = description, HelpName = "PATH", DefaultValueFactory = _ => otherwise };

    private async Task<int> RunAsync(ParseResult result)
    {
        using ApiClient api = common.Connect(result, console);
        if (api.Endpoint.SocketPath is null)
        {
            throw new CliException(
                ExitCode.Usage, $"A supervisor acts for its own node, so it can't use {api.Endpoint.Text}. Give unix:PATH.");
        }

        string state = PathOf(_state);
        Directory.CreateDirectory(state, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        using FileStream only = LockFolder(state);
        var programs = new ResourcePrograms(PathOf(_ocf), new SecretSource(PathOf(_secrets)), console.Environment);
        TextWriter log = TextWriter.Synchronized(console.Out);
        await using MembershipClient cluster = Connect(PathOf(_members));
        var presence = new Presence(cluster, new ServiceReviewer(programs).Answer, log);
        using var systemd = ServiceNotifier.Open(console.Environment(ServiceNotifier.AddressVariable), sendTimeoutMs: 1000);
        Action<string, string>? notify = systemd is null ? null : systemd.Notify;
        var loop = new SupervisorLoop(
            api, cluster, new ResourceRunner(programs, state, log), new ConditionChecker(programs), presence,
            () => SystemdUnit.IsMachineStoppingAsync(programs), notify, log);
        using PosixSignalRegistration restart = OnSignal(PosixSignal.SIGTERM, loop.Exit);
        using PosixSignalRegistration stop = OnSignal(PosixSignal.SIGINT, loop.Leave);
        return await loop.RunAsync().ConfigureAwait(false);

        string PathOf(Option<string> option) => Path.GetFullPath(result.GetRequiredValue(option));
    }

    private static PosixSignalRegistration OnSignal(PosixSignal signal, Action action) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            action();
        });

    private static MembershipClient Connect(string socket)
    {
        try
        {
            return MembershipClient.Start(socket);
        }
        catch (ArgumentException error)
        {
            throw new CliException(ExitCode.Usage, error.Message);
        }
    }

    // Of two supervisors on a node, one could release a service while the other starts it.
    private static FileStream LockFolder(string folder)
    {
        try
        {
            return new FileStream(Path.Combine(folder, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException error)
        {
            throw new CliException(ExitCode.Refused, $"Can't lock {folder}; does another supervisor run? {error.Message}");
        }
    }
}
