using Cluster.Consensus;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.Mastering;

/// <content>What this member may hold at most, for when it is absent; see <see cref="OwnSummary"/>.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>Null unless <see cref="KeepSummary"/> was called.</summary>
    internal OwnSummary? Summary => _view.Summary;

    /// <summary>To be called before the first request.</summary>
    internal void KeepSummary(IRecordMemory? file) => _view.Summary = new OwnSummary(file);

    /// <summary>
    /// The summary to publish now, if any. Call it often, but not while one awaits its answer. One that was refused is returned
    /// again later. There is none while locks can still be restored, because those wait for no summary.
    /// </summary>
    /// <param name="isWanted">Whether the group is to have one.</param>
    /// <param name="now">The time.</param>
    internal (ulong Serial, string Text)? NextSummary(bool isWanted, MonotonicTime now) =>
        _inherited.IsOpen || State == LockSpaceState.Ended ? null : Summary?.Next(isWanted, now);

    /// <summary>The group has accepted what <see cref="NextSummary"/> returned last.</summary>
    internal void ConfirmSummary(MonotonicTime now)
    {
        Enter(now);
        _sender.AskAgain(Summary!.Confirm());
    }

    /// <summary>The group has gone on without this member. Its users keep their locks, but it answers nothing more.</summary>
    internal void SetAside() => _view.HasDeclared = true;
}
