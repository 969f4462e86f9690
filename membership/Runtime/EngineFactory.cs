using Cluster.Client;
using Cluster.Consensus;
using Cluster.DotNext;
using Cluster.Runtime.Loop;

namespace Cluster.Runtime;

/// <summary>The one place that knows the engines' classes.</summary>
internal static class EngineFactory
{
    /// <summary>
    /// Makes an engine for the loop of <paramref name="inbox"/>. One that is disposable is disposed after the loop.
    /// </summary>
    public static IReplicatedLog Make(
        ConsensusEngine engine, RaftOptions options, RecoveredLog recovered, MonotonicTime now, Inbox inbox) =>
        engine switch
        {
            ConsensusEngine.BuiltIn => new RaftNode(options, recovered, now),
            ConsensusEngine.DotNext => new DotNextLog(options, recovered, static () => BootTime.Now, inbox.Nudge),
            _ => throw new ArgumentOutOfRangeException(nameof(engine), engine, "this release has no such consensus engine"),
        };
}
