using System.Text.Json;
using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>
/// Which changes of its resources a service takes while it runs. The definition records what was added and removed, so that the
/// edit outlasts a supervisor, and the reports show when it is done.
/// </summary>
public static class ServiceEdits
{
    /// <summary>The added resources that have not run well on any node yet.</summary>
    public static IReadOnlyList<string> Unproven(ServiceDocument service) =>
        service.Definition.Added is { } added
        && !service.Reports.Any(each => each.Condition.Proven >= service.Definition.Revision)
            ? added
            : [];

    /// <summary>The removed resources that the holder may still run. A later holder has never started them.</summary>
    public static IReadOnlyList<ResourceSpec> Unstopped(ServiceDocument service) =>
        service.Definition.Removed is { } removed && ReportOfHolder(service) is { } report
        && (report.Cleared ?? report.HeldRound) < service.Definition.Revision
            ? removed
            : [];

    /// <summary>The holder's report; null if no node holds the service.</summary>
    public static ServiceCondition? ReportOfHolder(ServiceDocument service) =>
        service.Node is { } holder ? ServicePlacement.ReportOf(service, holder)?.Condition : null;

    /// <summary>Whether the stop of a removed resource has failed.</summary>
    public static bool IsRemovalStuck(ServiceDocument service) =>
        Unstopped(service).Count > 0 && ReportOfHolder(service)?.Problem is { } problem && ServiceFailures.IsOfStop(problem);

    /// <summary>
    /// Whether the holder can start and stop the differing resources alone. A changed or renamed resource can't be: its stop
    /// would take away what the later ones use. Nor can a disk below a program, unless the operator forces that.
    /// </summary>
    internal static bool IsLocal(ServiceDocument service, ServiceSpec spec, bool isForced)
    {
        IReadOnlyList<ResourceSpec> former = service.Definition.Spec.Resources!;
        IReadOnlyList<ResourceSpec> next = spec.Resources!;
        (ResourceSpec[] removed, ResourceSpec[] added) = ([.. Without(former, next)], [.. Without(next, former)]);
        bool isChange = removed.Any(gone => added.Any(each => each.Name == gone.Name))
            || SharedResources.Between(new() { Resources = added }, service.Name, new() { Resources = removed }).Any();
        bool isInUse = former.SkipWhile(each => !IsStorage(each) || !removed.Contains(each))
            .Any(each => !removed.Contains(each) && SharedResources.AddressOf(each) is null);

        // A supervisor before 0.10.0 would leave a removed resource running.
        return removed.Length < former.Count && KeepsOrder(former, next) && !isChange && (isForced || !isInUse)
            && (removed.Length == 0 || ReportOfHolder(service)?.Cleared is not null);
    }

    /// <summary>The definition with a new revision, and with what is left to do of this and former edits.</summary>
    internal static ServiceDefinition Revised(ServiceDocument service, ServiceSpec spec, ulong revision, bool isLocal)
    {
        IReadOnlyList<ResourceSpec> former = service.Definition.Spec.Resources!;
        IReadOnlyList<ResourceSpec> next = spec.Resources!;
        IEnumerable<string?> fresh = isLocal ? Without(next, former).Select(each => each.Name) : [];
        string[] added = [.. next.Select(each => each.Name!).Intersect([.. Unproven(service), .. fresh.OfType<string>()])];
        ResourceSpec[] removed = [.. Without([.. Unstopped(service), .. isLocal ? former : []], next)];
        return service.Definition with
        {
            Spec = spec,
            Revision = revision,
            Added = added.Length > 0 && added.Length < next.Count ? added : null,
            Removed = removed.Length > 0 ? removed : null,
        };
    }

    /// <summary>For each next resource, its former index; -1 if it is new or changed. Timeouts do not count.</summary>
    internal static int[] Origins(IReadOnlyList<ResourceSpec> former, IReadOnlyList<ResourceSpec> next)
    {
        List<string> known = [.. former.Select(Identity)];
        return [.. next.Select(each => known.IndexOf(Identity(each)))];
    }

    internal static IEnumerable<ResourceSpec> Without(IReadOnlyList<ResourceSpec> all, IReadOnlyList<ResourceSpec> others) =>
        all.ExceptBy(others.Select(Identity), Identity);

    internal static bool KeepsOrder(IReadOnlyList<ResourceSpec> former, IReadOnlyList<ResourceSpec> next)
    {
        int[] kept = [.. Origins(former, next).Where(at => at >= 0)];
        return kept.SequenceEqual(kept.Order());
    }

    internal static bool IsStorage(ResourceSpec resource) => resource.Agent == DrbdResources.Agent
        || ServiceRules.SplitAgent(resource.Agent ?? "")?.Type is "Filesystem" or "LVM-activate" or "LVM" or "ZFS";

    private static string Identity(ResourceSpec resource) => JsonSerializer.Serialize(
        resource with { StartTimeoutMs = null, StopTimeoutMs = null, CheckTimeoutMs = null }, ApiJson.Default.ResourceSpec);
}
