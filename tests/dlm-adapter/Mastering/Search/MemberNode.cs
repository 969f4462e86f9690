using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// One state of one member in a <see cref="MemberGraph"/>: how it is reached, and what the search asks about it.
/// </summary>
internal sealed class MemberNode(RealMember real, ResourceName resource)
{
    public required int Member { get; init; }

    /// <summary>The state before <see cref="LastInput"/>; 0 for a member that has had no input.</summary>
    public required int Previous { get; init; }

    public required MemberInput LastInput { get; init; }

    public Generation Generation { get; } = real.Core.Generation;

    public KeyValuePair<int, RealMember.UserView>[] Locks { get; } = [.. real.Locks];

    public bool IsIdle { get; } = LockSpaceAudit.IsIdle(real.Core);

    public bool IsMaster { get; } = real.Core.Parts.Table.Contains(resource);

    public bool HasRefused { get; } = real.Core.Parts is { Answers.HasRefused: true, View.IsServing: true };

    public bool AwaitsAnswers { get; } = real.Core.Parts.Mover.AwaitsAnswers;

    /// <summary>Whether it masters the resource without a lock, or has a route to it without one.</summary>
    public bool HasUnused { get; } = real.Core.Parts.Table.IsIdle(resource)
        || real.Core.Parts.Locks.WalkRoutes().Any(route => route.Locks == 0);

    /// <summary>The inputs that were tried in this state; they are few.</summary>
    public (MemberInput Input, MemberGraph.Outcome Outcome)[] Outcomes { get; set; } = [];

    public MemberState? Audited { get; set; }
}
