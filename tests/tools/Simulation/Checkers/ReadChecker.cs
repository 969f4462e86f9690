using Cluster.Consensus;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// A read that asked for the newest state shows all that anybody had been told before it was asked for: by the acknowledgement of a write, or by an earlier read of that kind, at whatever node.
/// </summary>
internal sealed class ReadChecker(World world) : Checker(world)
{
    public override string Rule => "linearizability";

    /// <summary>The greatest log index whose effect anybody outside was told of.</summary>
    public LogIndex Told { get; private set; }

    /// <summary>How many reads were answered.</summary>
    public int Answers { get; private set; }

    /// <summary>Somebody is told what became of a command that was decided at this index.</summary>
    public void Acknowledged(LogIndex index) => Tell(index);

    /// <summary>A read is answered from a node's state.</summary>
    /// <param name="at">The node's daemon.</param>
    /// <param name="floor">What had been told when the read was asked for.</param>
    public void Answered(Daemon at, LogIndex floor)
    {
        LogIndex seen = at.Core.State.AppliedIndex;
        if (seen < floor)
        {
            Fail($"a read at {at.Machine.Name} shows the state as of {seen}; when it was asked for, others had already seen {floor}");
        }

        Answers++;
        Tell(seen);
    }

    private void Tell(LogIndex index) => Told = index > Told ? index : Told;
}
