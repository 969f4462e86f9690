using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>Shows operators the resources that a member masters.</summary>
internal static class ResourcePages
{
    // Who waits behind thousands of readers need not be told each of them.
    private const int MaxBlockers = 16;

    public static int LimitOf(LockQuestion question) => Math.Clamp(question.Limit, 1, LockQuestion.MostResources);

    public static ResourceName[]? CursorOf(LockQuestion question) =>
        question.After?.Split('/').Select(name => ResourceName.Create(Uri.UnescapeDataString(name))).ToArray();

    /// <summary>For any question but one for orphans. The caller keeps other threads from the core.</summary>
    public static ResourcePage Read(LockSpaceCore core, LockQuestion question)
    {
        ResourceName[]? after = CursorOf(question);
        List<ResourceView> found = [];
        IReadOnlyList<ResourceName>? last = null;
        if (question.Name is { } only)
        {
            core.LookAt(ResourceName.Create(only), LimitOf(question), found);
        }
        else
        {
            last = core.LookAt(question.Filter == ResourceFilter.Contended, after, LimitOf(question), found);
        }

        List<LockId> blockers = [];
        return new ResourcePage
        {
            Resources = [.. found.Select(resource => Report(core, resource, blockers))],
            Next = last is null ? null : string.Join('/', last.Select(name => Uri.EscapeDataString(name.Text))),
        };
    }

    private static ResourceReport Report(LockSpaceCore core, ResourceView resource, List<LockId> blockers) => new()
    {
        Name = string.Join('/', resource.Path),
        ValueIsValid = resource.ValueIsValid,
        Locks = [.. resource.Locks.Select(held => Report(core, held, blockers))],
        More = resource.More == 0 ? null : resource.More,
    };

    private static LockReport Report(LockSpaceCore core, LockRecord held, List<LockId> blockers)
    {
        blockers.Clear();
        core.CopyBlockers(held.Id, blockers);
        bool isGranted = held.State == TableLockState.Granted;
        return new LockReport
        {
            Id = held.Id.ToString(),
            Member = held.Id.Owner.Value,
            State = isGranted ? "granted" : held.State == TableLockState.Converting ? "converting" : "waiting",
            Mode = held.State == TableLockState.Waiting ? null : held.Granted.ToString(),
            Wants = isGranted ? null : held.Requested.ToString(),
            Range = held.Range?.Range.ToString(),
            Token = held.State == TableLockState.Waiting ? null : held.Token.Value,
            WaitsFor = isGranted ? null : [.. blockers.Take(MaxBlockers).Select(each => each.ToString())],
        };
    }
}
