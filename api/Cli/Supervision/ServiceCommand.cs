using System.CommandLine;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Spectre.Console;

namespace Cluster.Api.Cli.Supervision;

/// <summary><c>clusterctl service</c>.</summary>
internal sealed class ServiceCommand(CommonOptions common, CliConsole console)
{
    private static readonly string[] s_columns = ["service", "state", "node", "resources", "detail"];

    public Command Build() => new("service", "Run an address, a file system and a daemon on one node, with failover.")
    {
        new ServiceApplyCommand(common, console).Build(),
        BuildList(),
        BuildOrder("start", "Start a service, and allow it again on the nodes where it has failed."),
        BuildOrder("stop", "Stop a service until it is started or moved."),
        BuildOrder("move", "Move a service to another node, once. No constraint is left behind."),
        BuildOrder("restart", "Stop a service and start it again on the same node."),
        BuildOrder("unmanage", "Have all nodes leave a service alone, for work by hand. It always waits until they do."),
        BuildOrder("manage", "Hand an unmanaged service back. Its node adopts what runs, and starts the rest."),
        BuildRemove(),
        new SuperviseCommand(common, console).Build(),
    };

    public static void WriteTable(IAnsiConsole screen, IEnumerable<ServiceDocument> services, bool isStale) => Screen.Table(
        screen,
        s_columns,
        services.Select(service => new[]
        {
            service.Name,
            isStale ? $"unknown (last known: {ServiceWait.StateOf(service)})" : ServiceWait.StateOf(service),
            service.Node ?? "-",
            string.Join(", ", (service.Definition.Spec.Resources ?? []).Select(resource => resource.Name)),
            service.Detail ?? string.Join("; ", service.Reports.Select(TroubleOf).OfType<string>()),
        }));

    private static string? TroubleOf(ServiceReportDocument report) =>
        report.Condition.Problem is { } problem ? $"on {report.Node}, {problem}"
        : report.Current && ServicePlacement.Lack(report.Condition) is { } lack ? $"{report.Node} {lack}"
        : null;

    private static Argument<string> NameArgument() => new("service") { Description = "The service's name." };

    private Command BuildList()
    {
        var command = new Command("list", "List the services, and where they run.");
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            (ServiceList list, string text) =
                await api.GetAsync("/v1/services", ApiJson.Default.ServiceList, cancellation).ConfigureAwait(false);
            common.Show(result, console, text, () => WriteList(list, api.WasStale));
            return ExitCode.Ok;
        });
        return command;
    }

    private void WriteList(ServiceList list, bool isStale)
    {
        if (list.Services.Count == 0)
        {
            console.Out.WriteLine(isStale
                ? "This node has no quorum, and knows of no services."
                : "There are no services. Define them with 'clusterctl service apply -f FILE'.");
            return;
        }

        WriteTable(console.Rich(), list.Services, isStale);
    }

    private Command BuildOrder(string verb, string description)
    {
        Argument<string> name = NameArgument();
        Argument<string?> node = new("node")
        {
            Description = "The target. Default: the best other node.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> wait = new("--wait") { Description = "Wait until it is done, or has failed." };
        DurationOption timeout = NodeOptions.Timeout();
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command(verb, description) { name, wait, timeout, who, new DryRunOption() };
        bool isMove = verb == "move";
        if (isMove)
        {
            command.Add(node);
        }

        command.SetAction(async (result, cancellation) =>
        {
            var request = new ServiceOrderRequest
            {
                Who = CommonOptions.Who(result, who, console),
                Node = isMove ? result.GetValue(node) : null,
            };
            using ApiClient api = common.Connect(result, console);
            (ServiceDocument service, string text) = await api.PostAsync(
                $"{ServiceWait.PathOf(result.GetRequiredValue(name))}/{verb}",
                request,
                ApiJson.Default.ServiceOrderRequest,
                ApiJson.Default.ServiceDocument,
                null,
                cancellation).ConfigureAwait(false);
            string? target = isMove ? service.Definition.MoveTo : null;
            string deed = isMove ? $"move to {target}" : verb == "manage" ? "be managed again" : verb;
            string outcome = $"{service.Name} is to {deed}.";
            if (result.GetValue(wait) || verb == "unmanage")
            {
                (service, text) = await ServiceWait
                    .UntilSettledAsync(api, service.Name, target, timeout.Read(result), cancellation)
                    .ConfigureAwait(false);
                outcome = ServiceWait.Describe(service);
            }

            console.Out.WriteLine(result.GetValue(common.Json) ? text : outcome);
            return ExitCode.Ok;
        });
        return command;
    }

    private Command BuildRemove()
    {
        Argument<string> name = NameArgument();
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("remove", "Remove a service that is stopped.") { name, who, new DryRunOption() };
        command.SetAction(async (result, cancellation) =>
        {
            string by = Uri.EscapeDataString(CommonOptions.Who(result, who, console));
            using ApiClient api = common.Connect(result, console);
            (ServiceRemoval removal, string text) = await api.DeleteAsync(
                $"{ServiceWait.PathOf(result.GetRequiredValue(name))}?who={by}", ApiJson.Default.ServiceRemoval, cancellation)
                .ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json) ? text : $"{removal.Name} was removed.");
            return ExitCode.Ok;
        });
        return command;
    }
}
