using Cluster.Api.Server.Cluster;
using Cluster.Fencing.Http;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>One try to release a stopped machine's pods. Any daemon may repeat it, or run it beside another.</summary>
/// <remarks>
/// A pod is deleted only if it was listed before a successful compare-and-swap on a tainted Node with the stopped boot. A later
/// kubelet refuses that pod, and the taint stays until the pod is gone, so the deletion is safe however late it arrives.
/// </remarks>
/// <param name="api">A pause of this process must end its deadline.</param>
/// <param name="readOwed">The stopped boot as the ledger has it now; null once there is nothing to do.</param>
/// <param name="contact">Shared with the survey.</param>
/// <param name="report">Records a step, without waiting.</param>
internal sealed class ReleaseAttempt(
    KubeApi api, Func<Task<OwedRelease?>> readOwed, ApiContact contact, Action<ReleaseStepKind, string> report)
{
    /// <summary>How long a kubelet gets to report a new boot once the API server is back: three of its status periods.</summary>
    public static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(30);

    private const int MaxReads = 20;
    private const int MaxParallelPods = 256;

    private readonly HashSet<string> _deleted = new(StringComparer.Ordinal);
    private HttpFailure? _deleteFailure;

    // The rights to change a status are optional, so such a failure is only reported.
    private string _statusFailure = "";

    /// <param name="name">The Node.</param>
    /// <param name="earlierBoot">See <see cref="EarlierBoots"/>. It must have been read before the release was.</param>
    /// <returns>The step that it ended with.</returns>
    /// <exception cref="HttpFailure">It must be tried again.</exception>
    public async Task<(ReleaseStepKind Step, string Detail)> RunAsync(string name, string? earlierBoot)
    {
        int passes = 0;
        bool isMarked = false;
        for (int reads = 0; reads < MaxReads; reads++)
        {
            var (node, listed) = await KubeNode.ReadAsync(api, name).ConfigureAwait(false);
            if (node is null)
            {
                return (ReleaseStepKind.Skipped, $"Kubernetes has no Node {name}");
            }

            if (await readOwed().ConfigureAwait(false) is not { } owed)
            {
                return (ReleaseStepKind.Delayed, "this node is no longer on duty for it");
            }

            if (Objection(owed, node, earlierBoot, contact.Answered()) is { } objection)
            {
                return objection;
            }

            if (passes > 0 && node.IsReady && !isMarked)
            {
                isMarked = await MarkNotReadyAsync(node).ConfigureAwait(false);
                continue;
            }

            // The scheduler may have bound a pod just before the taint. Those that appear after a second pass never ran.
            KubePod[] pods = [.. listed.Where(pod => !_deleted.Contains(pod.Uid))];
            if (passes > 1 || (passes > 0 && pods.Length == 0 && node.IsTainted))
            {
                return _deleteFailure is null ? Outcome(node, [.. listed.Except(pods)]) : throw _deleteFailure;
            }

            if (!await node.TaintAsync(owed.Operation.Value).ConfigureAwait(false))
            {
                continue;
            }

            if (passes++ == 0 && !owed.IsTainted)
            {
                report(ReleaseStepKind.Checked, $"Node {name} has the stopped boot {node.BootId}");
                report(ReleaseStepKind.Tainted, $"{(node.HasForeignTaint ? "found" : "set")} the out-of-service taint");
            }

            foreach (KubePod[] some in pods.Chunk(MaxParallelPods))
            {
                await Task.WhenAll(some.Select(DeleteAsync)).ConfigureAwait(false);
            }

            _deleted.UnionWith(pods.Select(pod => pod.Uid));
        }

        return (ReleaseStepKind.Delayed, $"another client keeps changing Node {name} or its pods");
    }

    /// <returns>False if it is to be tried again.</returns>
    private async Task<bool> MarkNotReadyAsync(KubeNode node)
    {
        try
        {
            return await node.MarkNotReadyAsync().ConfigureAwait(false);
        }
        catch (HttpFailure error)
        {
            _statusFailure = $". {error.Message}";
            return true;
        }
    }

    /// <summary>A pod that can't be deleted holds up no other.</summary>
    private async Task DeleteAsync(KubePod pod)
    {
        try
        {
            await pod.FailAsync().ConfigureAwait(false);
        }
        catch (HttpFailure error)
        {
            _statusFailure = $". {error.Message}";
        }

        try
        {
            await api.DeleteAsync(pod.Path, pod.Uid).ConfigureAwait(false);
        }
        catch (HttpFailure error)
        {
            _deleteFailure = error;
        }
    }

    private (ReleaseStepKind, string) Outcome(KubeNode node, KubePod[] left)
    {
        if (!node.IsTainted)
        {
            return (ReleaseStepKind.Delayed, $"the taint of Node {node.Name} was removed by another client{_statusFailure}");
        }

        string[] names = [.. left.OrderBy(pod => pod.HasEnded).Select(pod => pod.Description)];
        if (Array.Exists(left, pod => !pod.HasEnded))
        {
            return (ReleaseStepKind.Delayed, $"waiting for {Advice.Few(names)} to end{_statusFailure}");
        }

        int gone = _deleted.Count - left.Length;
        string ended = left.Length == 0 ? "" : $"; ended, but not yet removed: {Advice.Few(names)}";
        return (ReleaseStepKind.PodsDeleted, $"deleted {gone} {(gone == 1 ? "pod" : "pods")}{ended}{_statusFailure}");
    }

    private static (ReleaseStepKind, string)? Objection(
        OwedRelease owed, KubeNode node, string? earlierBoot, TimeSpan answeredFor)
    {
        if (node.IsOtherThan(owed.Identities))
        {
            return (ReleaseStepKind.Refused, $"Node {node.Name} is another machine, with the system UUID {node.SystemUuid}");
        }

        if (owed.BootId.Length == 0 || node.BootId.Length == 0)
        {
            return (ReleaseStepKind.Refused, $"it is not known whether the pods of Node {node.Name} ran in the stopped boot");
        }

        // A daemon whose log lags can take a later boot for an earlier one. While the machine is held off, there is no later one.
        bool wasPoweredOff = owed is { Evidence: Evidence.ObservedOff, IsHeldOff: true } && node.BootId == earlierBoot;
        if (node.BootId != owed.BootId && !wasPoweredOff)
        {
            // That boot may have ended too, so without a taint the status shows this until the node rejoins.
            return node.Mark?.Operation == owed.Operation.Value
                ? (ReleaseStepKind.Skipped, $"the machine may run again, and the taint evicts what is left on Node {node.Name}")
                : (ReleaseStepKind.Refused, $"Node {node.Name} has the boot {node.BootId}, not the stopped {owed.BootId}");
        }

        return owed.IsHeldOff || node.Mark is not null || answeredFor >= ReportTime
            ? null
            : (ReleaseStepKind.Delayed, $"the machine may run again, so its kubelet gets {ReportTime.TotalSeconds} s to report");
    }
}
