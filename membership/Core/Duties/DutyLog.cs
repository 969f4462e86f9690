using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <summary>
/// What the duties see of the engine: status, proposals, reads, compaction and changes of voters, which every engine has. How an
/// engine is driven (ticks, messages, writes) stays with <see cref="ClusterNode"/>. See <see cref="IReplicatedLog"/> for each
/// member's contract.
/// </summary>
internal sealed class DutyLog(NodeId self, IReplicatedLog log)
{
    /// <summary>Unix milliseconds, as of the last tick. No lease and no evidence depends on it.</summary>
    public long WallClockMs { get; set; }

    public ReplicatedLogStatus Status => log.Status;

    public ClusterConfiguration Configuration => log.Configuration;

    public LogIndex ConfigurationIndex => log.ConfigurationIndex;

    /// <summary>Whether the engine has an optional capability.</summary>
    public bool Has(EngineCapabilities capability) => log.Traits.Has(capability);

    public MonotonicTime HeardAt(NodeId node) => log.HeardAt(node);

    public bool HasLostLog(NodeId node) => log.HasLostLog(node);

    public bool IsCaughtUp(NodeId learner) => log.IsCaughtUp(learner);

    /// <summary>Notes in a command who proposes it and when, and returns it as the payload of an entry.</summary>
    public byte[] Stamp(Command command)
    {
        (command.Proposer, command.AtUnixMs) = (self.Value, WallClockMs);
        return command.ToByteArray();
    }

    public bool TryPropose(ReadOnlyMemory<byte> payload, MonotonicTime now, out LogIndex index) =>
        log.TryPropose(payload, now, out index);

    public bool TryRead(ulong context, MonotonicTime now) => log.TryRead(context, now);

    public bool Compact(LogIndex through, ReadOnlyMemory<byte> state, MonotonicTime now) => log.Compact(through, state, now);

    public bool TryChangeConfiguration(ConfigurationChange change, MonotonicTime now, out LogIndex index, out string refusal) =>
        log.TryChangeConfiguration(change, now, out index, out refusal);

    public void Retime(RaftTiming timing, MonotonicTime now) => log.Retime(timing, now);

    public void StepDown(MonotonicTime now) => log.Abdicate(now);

    /// <summary>Transfers leadership, or, where the engine can't choose the successor, steps down for an election.</summary>
    public void PassLeadership(NodeId successor, MonotonicTime now)
    {
        if (Has(EngineCapabilities.Transfer))
        {
            log.TryTransfer(successor, now, out _);
        }
        else
        {
            log.Abdicate(now);
        }
    }
}
