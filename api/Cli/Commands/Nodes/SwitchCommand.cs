using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using ServiceNames = Cluster.Membership.ServiceNames;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary><c>clusterctl drain NODE</c>, <c>clusterctl maintenance NODE</c> and <c>clusterctl leave NODE</c>.</summary>
internal sealed class SwitchCommand(CommonOptions common, CliConsole console)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    public Command Drain()
    {
        Option<bool> wait = new("--wait", "-w") { Description = "Wait until the node runs no service, and no lock manager on it is in a group. On timeout, lists what remains and exits with 1." };
        DurationOption timeout = NodeOptions.Timeout();
        return Build(
            "drain",
            "Move a node's services to other nodes, and ask its lock managers to leave their groups. Nothing starts or joins there until --end.",
            on: "{0} is being drained: its services move, and its lock managers are asked to leave. 'clusterctl status' shows what is still there.",
            off: "{0} is no longer drained: services may run on it, and lock managers may join.",
            wait,
            timeout);
    }

    public Command Maintenance() => Build(
        "maintenance",
        "Put a node into maintenance: the cluster does not power it off automatically. Unlike in Pacemaker, its services are still restarted; see 'service unmanage'.",
        on: "{0} is in maintenance: it is not fenced automatically. If it falls silent, its locks stay blocked until it is back or proven stopped.",
        off: "{0} is no longer in maintenance.",
        null,
        null);

    public Command Leave()
    {
        Argument<string> name = NodeOptions.Name();
        Option<string?> who = CommonOptions.WhoOption();
        Option<bool> force = new("--force") { Description = "Leave even if the remaining nodes lose quorum. To stop the whole cluster, use 'shutdown'." };
        var command = new Command(
            "leave", "Make a node leave gracefully and stop its daemon. Send this to that node's own daemon. The node is not fenced, and rejoins when it restarts.")
        {
            name, who, force, new DryRunOption(),
        };
        command.SetAction(async (result, cancellation) =>
        {
            string node = result.GetRequiredValue(name);
            using ApiClient api = common.Connect(result, console);
            (NodeDocument after, string text) = await api.PostAsync(
                $"/v1/nodes/{Uri.EscapeDataString(node)}/leave",
                new NodeLeaveRequest { Who = CommonOptions.Who(result, who, console), Force = result.GetValue(force) ? true : null },
                ApiJson.Default.NodeLeaveRequest,
                ApiJson.Default.NodeDocument,
                null,
                cancellation).ConfigureAwait(false);
            await WarnAsync(after).ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json)
                ? text
                : $"{node} is leaving, and its daemon stops. It rejoins when the daemon restarts; 'clusterctl nodes remove {node}' removes it from the cluster.");
            return ExitCode.Ok;
        });
        return command;
    }

    private Task WarnAsync(NodeDocument after) =>
        after.Warning is { } warning ? console.Error.WriteLineAsync(Words.Safe($"warning: {warning}")) : Task.CompletedTask;

    private Command Build(string verb, string description, string on, string off, Option<bool>? wait, DurationOption? timeout)
    {
        Argument<string> name = NodeOptions.Name();
        Option<bool> end = new("--end") { Description = "End it: return the node to normal operation." };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command(verb, description) { name, end, who, new DryRunOption() };
        if (wait is not null && timeout is not null)
        {
            command.Add(wait);
            command.Add(timeout);
        }

        command.SetAction(async (result, cancellation) =>
        {
            string node = result.GetRequiredValue(name);
            bool begins = !result.GetValue(end);
            using ApiClient api = common.Connect(result, console);
            (NodeDocument after, string text) = await PostAsync(
                api, node, verb, CommonOptions.Who(result, who, console), begins, cancellation).ConfigureAwait(false);
            await WarnAsync(after).ConfigureAwait(false);
            string outcome = begins ? on : off;
            if (begins && wait is not null && result.GetValue(wait))
            {
                outcome = "{0} is drained: it runs no service, and no lock manager on it is in a group.";
                await EmptyAsync(api, node, timeout!.Read(result), cancellation).ConfigureAwait(false);
            }

            console.Out.WriteLine(result.GetValue(common.Json)
                ? text
                : string.Format(System.Globalization.CultureInfo.InvariantCulture, outcome, node));
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task EmptyAsync(ApiClient api, string node, TimeSpan timeout, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        string[] there = [];
        try
        {
            while (true)
            {
                (GroupList list, _) = await api.GetListAsync("/v1/groups", ApiJson.Default.GroupList, limit.Token).ConfigureAwait(false);
                there = Words.GroupsOn(node, list.Groups);
                if (there.Length == 0)
                {
                    return;
                }

                await Task.Delay(s_poll, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            string[] stays = await Task.WhenAll(there.Select(group => WhoStaysAsync(api, group, node, cancellation))).ConfigureAwait(false);
            throw new CliException(
                ExitCode.Refused,
                Words.Lines(
                [
                    $"{node} is being drained, but after {timeout.TotalSeconds:0} s lock managers on it are still in {string.Join(", ", there)}:",
                    .. stays,
                    "Draining continues, and no lock is revoked. Let these processes finish, or stop them; 'clusterctl purge-orphans' releases the locks of exited ones.",
                ]));
        }
    }

    /// <summary>What keeps a node's member in a group, in the member's own words.</summary>
    private static async Task<string> WhoStaysAsync(ApiClient api, string group, string node, CancellationToken cancellation)
    {
        if (ServiceNames.IsOwnGroup(group))
        {
            return $"  {group}: services that have not stopped yet; 'clusterctl service list' shows why";
        }

        (LockSpaceDocument space, _) = await api.GetAsync($"/v1/locks/{Uri.EscapeDataString(group)}", ApiJson.Default.LockSpaceDocument, cancellation).ConfigureAwait(false);
        (GroupDocument listed, _) = await api.GetAsync(
            $"/v1/groups/{Uri.EscapeDataString(group)}", ApiJson.Default.GroupDocument, cancellation).ConfigureAwait(false);
        IEnumerable<string> members = space.Members.Where(member => member.Node == node).Select(member => member.Report switch
        {
            { StaysFor: { Length: > 0 } reason } report => $"{report.Manager}, for {reason}",
            { Manager: "kernel" } => "the kernel, until you unmount or deactivate what uses it",
            { } report => $"{report.Manager}, which is just leaving or can't be asked to leave",
            null when listed.Members.FirstOrDefault(each => each.Member == member.Member) is { ProcessId: { } process } =>
                $"process {process}, which has not left ({member.Problem})",
            null => $"a member that does not answer ({member.Problem})",
        });
        return $"  {group}: {string.Join("; ", members)}";
    }

    private static Task<(NodeDocument Document, string Text)> PostAsync(
        ApiClient api, string node, string verb, string who, bool on, CancellationToken cancellation) => api.PostAsync(
        $"/v1/nodes/{Uri.EscapeDataString(node)}/{verb}",
        new NodeSwitchRequest { Who = who, On = on },
        ApiJson.Default.NodeSwitchRequest,
        ApiJson.Default.NodeDocument,
        null,
        cancellation);
}
