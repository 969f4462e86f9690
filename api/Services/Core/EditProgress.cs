using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// Carries out on the holder what <see cref="ServiceEdits"/> has recorded. An added or removed resource is started, stopped and
/// retried alone, and its failures are not the service's. An added one becomes needed once it has run well for a minute.
/// The added ones keep their order, because a program may be added together with its disk.
/// </summary>
internal sealed class EditProgress(SupervisorMutations mutations)
{
    private static readonly TimeSpan s_probation = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_stopRetry = TimeSpan.FromSeconds(10);

    private MonotonicTime? _wellSince;
    private ulong _proven;
    private ulong _round;

    public static void Fail(ResourceLink link, string problem, bool isStopping, MonotonicTime now)
    {
        (link.Problem, link.IsStuck) = (problem, isStopping);
        link.Failures += isStopping ? 0 : 1;
        link.DueAt = isStopping ? now + s_stopRetry : now;
    }

    /// <summary>The next step for such a resource; null if none is due. A start still needs the service's permission.</summary>
    public static (int Index, ResourceAction Action)? Next(
        ResourceChain chain, MonotonicTime now, Func<ResourceLink, bool> mayStart)
    {
        List<(int Index, ResourceLink Link)> due =
            [.. chain.Links.Index().Where(each => each.Item.Role != ResourceRole.Needed && now >= each.Item.DueAt)];
        IEnumerable<ResourceLink> AddedBefore(int at) => chain.Links.Take(at).Where(each => each.Role == ResourceRole.Added);
        foreach ((int index, ResourceLink link) in Enumerable.Reverse(due))
        {
            if (link.Mark is ResourceMark.Doubtful or ResourceMark.Unverified
                || (link.Mark != ResourceMark.Stopped && AddedBefore(index).Any(HasJustFailed))
                || link is { Role: ResourceRole.Removed, Mark: not ResourceMark.Stopped })
            {
                return (index, link.Mark == ResourceMark.Unverified ? ResourceAction.Probe : ResourceAction.Stop);
            }
        }

        foreach ((int index, ResourceLink link) in due.Where(each => each.Index < chain.Healthy))
        {
            if (link.Mark == ResourceMark.Started)
            {
                return (index, ResourceAction.Check);
            }

            if (link is { Role: ResourceRole.Added, Mark: ResourceMark.Stopped }
                && AddedBefore(index).All(earlier => earlier.Mark == ResourceMark.Running) && mayStart(link))
            {
                return (index, ResourceAction.Start);
            }
        }

        return null;
    }

    /// <summary>The pause before an added resource is started again.</summary>
    public static TimeSpan PauseOf(ResourceLink link) => TimeSpan.FromSeconds(1 << Math.Min(link.Failures, 6));

    /// <summary>Gives each resource its role. A new round forgets their failures.</summary>
    public void Follow(ServiceDocument service, ResourceChain chain, ServiceCondition? reported, MonotonicTime now)
    {
        IReadOnlyList<ResourceSpec> resources = service.Definition.Spec.Resources!;
        IReadOnlyList<string> added = ServiceEdits.Unproven(service);
        if (Mutants.IsOn(mutations, SupervisorMutations.FailWholeForAdded))
        {
            added = [];
        }

        foreach ((int index, ResourceLink link) in chain.Links.Index())
        {
            link.Role = index >= resources.Count ? ResourceRole.Removed
                : added.Contains(resources[index].Name) ? ResourceRole.Added
                : ResourceRole.Needed;
            if (_round != service.Definition.Round)
            {
                (link.Failures, link.DueAt) = (0, MonotonicTime.DistantPast);
            }
        }

        _round = service.Definition.Round;
        _proven = Math.Max(_proven, reported?.Proven ?? 0);
        _wellSince = added.Count > 0 && !chain.Links.Any(IsUnfinished) ? _wellSince ?? now : null;
    }

    /// <summary>Takes the end of a round of checks, which all have passed.</summary>
    public void Checked(ulong revision, MonotonicTime now) => _proven = now - _wellSince >= s_probation ? revision : _proven;

    public void RestartProbation() => _wellSince = null;

    public ServiceCondition AddTo(ServiceCondition condition, ResourceChain chain)
    {
        List<ResourceLink> open = [.. chain.Links.Where(IsUnfinished)];
        bool isIncomplete = condition.Phase == ServicePhase.Running && open.Count > 0;
        return condition with
        {
            Cleared = open.Exists(link => link.Role == ResourceRole.Removed) ? 0 : condition.Revision,
            Proven = _proven > 0 ? _proven : null,
            Incomplete = isIncomplete ? true : null,
            Problem = isIncomplete ? open.FindLast(link => link.Problem is not null)?.Problem : condition.Problem,
        };
    }

    private static bool HasJustFailed(ResourceLink link) => link is { Mark: ResourceMark.Doubtful, HasRun: true };

    private static bool IsUnfinished(ResourceLink link) => link
        is { Role: ResourceRole.Added, Mark: not ResourceMark.Running }
        or { Role: ResourceRole.Removed, Mark: not ResourceMark.Stopped };
}
