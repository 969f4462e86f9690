using System.CommandLine;
using System.Net;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Kubernetes.Issuing;
using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Planning.Input;
using Cluster.Fencing.Kubernetes;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary><c>clusterctl kubernetes</c>: the commands that the chart's pods run.</summary>
internal sealed class KubernetesCommand(CliConsole console)
{
    private readonly RoundLog _log = new(console.Error);
    private readonly Option<string> _name = Required("--name", "NAME", "The name of the DaemonSet and of its service account.");
    private readonly Option<string> _namespace = Required("--namespace", "NAME", "Their namespace.");
    private readonly Option<string> _state = Required("--state", "DIR", "The folder for the worker's key and data.");
    private readonly Option<string> _socket = Required("--socket", "PATH", "The daemon's API socket.");
    private readonly Option<int> _apiPort = Port("--api-port", 7200, "The port of each daemon's API.");

    private readonly Option<string> _account = new("--account-dir")
    {
        Description = "The folder with the service account's token and ca.crt.",
        DefaultValueFactory = _ => KubeAccess.AccountFolder,
        HelpName = "DIR",
    };

    public Command Build() => new("kubernetes", "Enroll Kubernetes workers as members. The chart's pods run these commands.")
    {
        Issue(), Enroll(), Renew(), Depart(),
    };

    private static Option<string> Required(string name, string value, string description) =>
        new(name) { Description = description, Required = true, HelpName = value };

    private static Option<int> Port(string name, int standard, string description) =>
        new(name) { Description = description, DefaultValueFactory = _ => standard, HelpName = "PORT" };

    private static int PortOf(ParseResult result, Option<int> option) =>
        result.GetValue(option) is > 0 and <= IPEndPoint.MaxPort and var port
            ? port
            : throw new CliException(ExitCode.Usage, $"{option.Name} is not a port. Give 1 to 65535.");

    private Command Issue()
    {
        Option<string> id = Required("--cluster-id", "ID", "The cluster's id.");
        var command = new Command("issuer", "Sign the workers' certificates, and add and remove their members.") { id, _apiPort };
        return InPod(command, isService: true, async (result, kubernetes, cancellation) =>
        {
            using var cluster = new MemberApi(PortOf(result, _apiPort), _log);
            Installation installation = InstallationOf(result);
            var signer = new Signer(installation, result.GetRequiredValue(id), _log);
            await new Issuer(kubernetes, installation, signer, cluster, _log).RunAsync(cancellation).ConfigureAwait(false);
        });
    }

    private Command Enroll()
    {
        Option<string> node = Required("--node", "NAME", "The Node's name.");
        Option<string> ip = Required("--address", "IP", "The Node's IP address.");
        Option<string> file = Required("--common", "FILE", "The part of clusterd's configuration that all workers share.");
        Option<int> peerPort = Port("--peer-port", 7100, "The port at which the other daemons reach this one.");
        var command = new Command("enroll", "Get this worker's certificate and node id, and write clusterd's configuration.")
        {
            node, ip, file, _state, peerPort, _apiPort,
        };
        return InPod(command, isService: false, async (result, kubernetes, cancellation) =>
        {
            int apiPort = PortOf(result, _apiPort);
            string address = IPAddress.TryParse(result.GetRequiredValue(ip), out IPAddress? own)
                ? new IPEndPoint(own, PortOf(result, peerPort)).ToString()
                : throw new CliException(ExitCode.Usage, "--address is not an IP address. Give the pod's status.hostIP.");
            YamlMappingNode common = YamlFile.Read(result.GetRequiredValue(file)) as YamlMappingNode
                ?? throw new CliException(ExitCode.Usage, "--common is not a YAML mapping. Give the chart's clusterd.yaml.");
            Enrollment enrollment = await WorkerOf(result, kubernetes)
                .EnrollAsync(result.GetRequiredValue(node), address, cancellation).ConfigureAwait(false);
            StateFolder folder = FolderOf(result);
            folder.Configure(enrollment.Self.Id, WorkerConfiguration.Of(common, enrollment, folder, apiPort));
        });
    }

    private Command Renew()
    {
        Option<string> pod = Required("--pod", "NAME", "This pod, which is deleted if the worker gets a new node id.");
        Option<string> uid = Required("--pod-uid", "UID", "Its uid.");
        var command = new Command("renew", "Keep this worker's certificate current, and report a cordon of its Node.")
        {
            _state, _socket, pod, uid,
        };
        return InPod(command, isService: true, async (result, kubernetes, cancellation) =>
        {
            string name = result.GetRequiredValue(pod);
            Task deletion = new DeletionWatch(kubernetes, InstallationOf(result), FolderOf(result), new RoundLog(console.Error))
                .RunAsync(name, cancellation);
            Task first = await Task.WhenAny(
                WorkerOf(result, kubernetes).RenewAsync(name, result.GetRequiredValue(uid), cancellation),
                new CordonWatch(kubernetes, FolderOf(result), new RoundLog(console.Error))
                    .RunAsync(result.GetRequiredValue(_socket), cancellation)).ConfigureAwait(false);
            await (cancellation.IsCancellationRequested ? deletion : first).ConfigureAwait(false);
        });
    }

    private Command Depart()
    {
        var command = new Command("depart", "Report why this worker's pod is being stopped.") { _state, _socket };
        return InPod(command, isService: false, (result, kubernetes, cancellation) =>
            WorkerOf(result, kubernetes).DepartAsync(result.GetRequiredValue(_socket), cancellation));
    }

    /// <summary>Adds what all commands share. A service runs until a signal ends it, which is no failure.</summary>
    private Command InPod(Command command, bool isService, Func<ParseResult, KubeConnection, CancellationToken, Task> run)
    {
        command.Add(_name);
        command.Add(_namespace);
        command.Add(_account);
        command.SetAction(async (result, cancellation) =>
        {
            Uri server = KubeAccess.OfPod(console.Environment)?.Server
                ?? throw new CliException(ExitCode.Usage, "KUBERNETES_SERVICE_HOST is not set. Run this command in a pod.");
            string account = result.GetRequiredValue(_account);
            using var kubernetes = new KubeConnection(
                new KubeAccess(server, Path.Combine(account, "ca.crt"), Path.Combine(account, "token")));
            try
            {
                await run(result, kubernetes, cancellation).ConfigureAwait(false);
                return ExitCode.Ok;
            }
            catch (OperationCanceledException) when (isService && cancellation.IsCancellationRequested)
            {
                return ExitCode.Ok;
            }
            catch (Exception error) when (error is not CliException && RoundLog.IsOrdinary(error))
            {
                throw new CliException(ExitCode.Refused, error.Message);
            }
        });
        return command;
    }

    private Installation InstallationOf(ParseResult result) =>
        new(result.GetRequiredValue(_namespace), result.GetRequiredValue(_name));

    private StateFolder FolderOf(ParseResult result) => new(Path.GetFullPath(result.GetRequiredValue(_state)));

    private Worker WorkerOf(ParseResult result, KubeConnection kubernetes) =>
        new(kubernetes, InstallationOf(result), FolderOf(result), _log);
}
