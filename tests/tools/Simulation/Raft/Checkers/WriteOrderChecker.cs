using Cluster.Consensus;
using Cluster.Simulation.Disks;

namespace Cluster.Simulation.Raft.Checkers;

/// <summary>Tickets grow, snapshots only go forward, and no entry is dropped that a snapshot does not hold.</summary>
internal sealed class WriteOrderChecker(RaftWorld world) : RaftChecker(world)
{
    private readonly Dictionary<(uint Host, int Life), ulong> _tickets = [];

    public override string Rule => "S7";

    public override void Writing(RaftProcess by, in LogWrite write)
    {
        (uint, int) key = (by.Host.Number, by.Life);
        ulong previous = _tickets.GetValueOrDefault(key);
        if (write.Ticket <= previous)
        {
            Fail($"{by.Host.Name} writes with ticket {write.Ticket} after {previous}");
        }

        _tickets[key] = write.Ticket;
        if (write.Kind != LogWriteKind.UseSnapshot)
        {
            return;
        }

        LogModel log = by.Host.Disk.QueuedLog;
        LogIndex through = write.Snapshot!.Index;
        if (through <= log.Snapshot?.Index || write.From > through.Next || (!write.ReplacesLog && through > log.LastIndex))
        {
            Fail($"{by.Host.Name} uses a snapshot of {through} and keeps entries from {write.From}, but its log has {log}");
        }
    }
}
