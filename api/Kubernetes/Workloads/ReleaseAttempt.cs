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
/// <param name="api">Its deadline must have begun before <paramref name="owed"/> was read, so that a pause ends the try.</param>
/// <param name="owed">The stopped boot.</param>
/// <param name="contact">Shared with the survey.</param>
/// <param name="report">Records a step, without waiting.</param>
internal sealed class ReleaseAttempt(KubeApi api, OwedRelease owed, ApiContact contact, Action<ReleaseStepKind, string> report)
{
    /// <summary>How long a kubelet gets to report a new boot once the API server is back: three of its status periods.</summary>
    public static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(30);

    /// <param name="name">The Node.</param>
    /// <param name="earlierBoot">See <see cref="EarlierBoots"/>. It must have been read before the release was.</param>
    /// <returns>The step that it ended with.</returns>
    /// <exception cref="HttpFailure">It must be tried again.</exception>
    public async Task<(ReleaseStepKind Step, string Detail)> RunAsync(string name, string? earlierBoot)
    {
        HashSet<string> deleted = new(StringComparer.Ordinal);
        int passes = 0;
        while (passes < 2)
        {
            var (node, listed) = await KubeNode.ReadAsync(api, name).ConfigureAwait(false);

            // The scheduler may have bound a pod just before the taint. One with a finalizer is still listed.
            (string Path, string Uid)[] pods = [.. listed.Where(pod => !deleted.Contains(pod.Uid))];
            if (passes > 0 && pods.Length == 0)
            {
                break;
            }

            if (node is null)
            {
                return (ReleaseStepKind.Skipped, $"Kubernetes has no Node {name}");
            }

            if (Objection(node, earlierBoot, contact.Answered()) is { } objection)
            {
                return objection;
            }

            if (!await node.TaintAsync(owed.Operation.Value).ConfigureAwait(false))
            {
                continue;
            }

            Task deleting = Task.WhenAll(pods.Select(pod => api.DeleteAsync(pod.Path, pod.Uid)));
            if (passes == 0 && !owed.IsTainted)
            {
                report(ReleaseStepKind.Checked, $"Node {name} has the stopped boot {node.BootId}");
                report(ReleaseStepKind.Tainted, $"{(node.HasForeignTaint ? "found" : "set")} the out-of-service taint");
            }

            passes++;
            await deleting.ConfigureAwait(false);
            deleted.UnionWith(pods.Select(pod => pod.Uid));
        }

        return (ReleaseStepKind.PodsDeleted, $"deleted {deleted.Count} {(deleted.Count == 1 ? "pod" : "pods")}");
    }

    private (ReleaseStepKind, string)? Objection(KubeNode node, string? earlierBoot, TimeSpan answeredFor)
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
            // That boot may have ended too, so the status shows this until the node rejoins.
            return (ReleaseStepKind.Refused, $"Node {node.Name} has the boot {node.BootId}, not the stopped {owed.BootId}");
        }

        return owed.IsHeldOff || node.Mark is not null || answeredFor >= ReportTime
            ? null
            : (ReleaseStepKind.Delayed, $"the machine may run again, so its kubelet gets {ReportTime.TotalSeconds} s to report");
    }
}
