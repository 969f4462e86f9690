using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Requests made on this node that are not decided yet: numbers them, and has them brought to the leader until their outcome is applied
/// here; the state machine sees to it that a request has its effect once.
/// </summary>
internal sealed class PendingRequests(
    NodeId self, ulong firstRequest, MembershipTiming timing, IReplicatedLog log, DutyLog dutyLog,
    Predicate<Command> mayGo) : IDuty
{
    private readonly PendingProposals<bool> _pending = new(self, log, 6 * timing.HeartbeatInterval);
    private readonly SortedDictionary<ulong, Command> _kept = [];
    private ulong _made;

    public ulong Add(Command command, bool isInternal)
    {
        ulong request = firstRequest + _made++;
        Bring(request, command, isInternal);
        return request;
    }

    /// <summary>Takes a request of a user that is not to be brought to the leader yet.</summary>
    public ulong Keep(Command command)
    {
        ulong request = firstRequest + _made++;
        _kept.Add(request, command);
        return request;
    }

    /// <summary>Each process begins its numbers at random.</summary>
    public bool IsOfThisProcess(ulong request) => request - firstRequest < _made;

    /// <summary>How many are not decided.</summary>
    public int Count => _pending.Count;

    /// <summary>The requests that are not decided.</summary>
    public IReadOnlyList<ulong> Numbers() => _pending.Sequences();

    public void Forget(ulong request)
    {
        _kept.Remove(request);
        _pending.Forget(request);
    }

    /// <inheritdoc cref="PendingProposals{TTag}.Withdraw"/>
    public bool Withdraw(ulong request) => _kept.Remove(request) || _pending.Withdraw(request);

    /// <summary>Takes a request off the list when its outcome is applied.</summary>
    /// <returns>Whether it was on it, and whether it was made by the core itself.</returns>
    public (bool Found, bool IsInternal) Complete(ulong request) =>
        (_pending.TryComplete(request, out bool isInternal), isInternal);

    bool IDuty.IsIdle => Count == 0;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        foreach ((ulong request, Command command) in _kept.Count == 0 ? [] : _kept.ToArray())
        {
            if (mayGo(command))
            {
                _kept.Remove(request);
                Bring(request, command, isInternal: false);
            }
        }

        _pending.Tick(now, host.Effects.RaftMessages);
    }

    private void Bring(ulong request, Command command, bool isInternal)
    {
        command.Request = request;
        command.RequiredLevel = Math.Max(command.RequiredLevel, FeatureLevels.NeededBy(command));
        _pending.Add(request, dutyLog.Stamp(command), isInternal);
    }
}
