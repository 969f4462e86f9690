using Cluster.Consensus;

namespace Cluster.Simulation.Raft.Checkers;

/// <summary>A read is answered once, and covers all that any node knew as committed when it was requested.</summary>
internal sealed class ReadChecker(RaftWorld world) : RaftChecker(world)
{
    private readonly Dictionary<(uint Host, int Life, ulong Context), LogIndex> _committed = [];

    public override string Rule => "linearizability";

    public void Asked(RaftProcess at, ulong context) =>
        _committed.Add((at.Host.Number, at.Life, context), World.Checks.Truth.Last);

    public void Answered(RaftProcess at, in ReadResult read)
    {
        if (!_committed.Remove((at.Host.Number, at.Life, read.Context), out LogIndex committed))
        {
            Fail($"{at.Host.Name} answers read {read.Context}, which is not open");
        }

        if (!read.IsRefused && read.Index < committed)
        {
            Fail($"{at.Host.Name} answers a read with {read.Index}, but {committed} was committed when it was requested");
        }
    }
}
