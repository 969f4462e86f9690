using System.Collections.Concurrent;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>What happens to a lockd. Short and long are relative to <see cref="LockdFaults.AckDeadlineSeconds"/>.</summary>
internal enum LockdFault
{
    Kill,
    Terminate,
    ShortStop,
    LongStop,
    ShortCut,
    LongCut,
}

/// <summary>Injects faults, each kind once before any is repeated, and counts those that were seen to take effect.</summary>
internal sealed class LockdFaults(IReadOnlyList<NodeDefinition> nodes, Random random, Action<string> log)
{
    public const int AckDeadlineSeconds = 10;

    private readonly ConcurrentQueue<LockdFault> _happened = [];
    private Queue<LockdFault> _deck = [];

    public bool AllKindsHappened => Enum.GetValues<LockdFault>().All(_happened.Contains);

    public override string ToString() =>
        string.Join(", ", Enum.GetValues<LockdFault>().Select(kind => $"{_happened.Count(each => each == kind)} {kind}"));

    /// <summary>Injects the next fault after a delay, and returns when it is healed.</summary>
    public async Task InjectAsync(SupervisedLockd victim, TimeSpan delay)
    {
        // All choices come before the first await, so that a seed repeats them.
        LockdFault fault = Draw();
        NodeDefinition peer = nodes.Where(node => node != victim.Node).ElementAt(random.Next(nodes.Count - 1));
        bool bothWays = random.Next(3) > 0;

        // A hang takes 5 s to be noticed, and the deadline starts then.
        TimeSpan time = TimeSpan.FromSeconds(fault is LockdFault.LongStop or LockdFault.LongCut
            ? AckDeadlineSeconds + 7 + (4 * random.NextDouble())
            : 1 + ((AckDeadlineSeconds - 2) * random.NextDouble()));
        await Task.Delay(delay, TestContext.Current.CancellationToken);

        string what = $"{fault} of lockd on {victim.Node.Name}";
        bool happened;
        switch (fault)
        {
            case LockdFault.Kill or LockdFault.Terminate:
                log(what);
                happened = await victim.Current.SignalAsync(fault == LockdFault.Kill ? "KILL" : "TERM");
                break;
            case LockdFault.ShortStop or LockdFault.LongStop:
                log($"{what} for {time.TotalSeconds:0.0} s");
                happened = await victim.Current.StopAsync(time);
                break;
            default:
                log($"{what} {(bothWays ? "to and from" : "to")} {peer.Name} for {time.TotalSeconds:0.0} s");
                Task<bool> back = bothWays ? LockLinkCut.DropAsync(peer, victim.Node, time) : Task.FromResult(false);
                happened = (await Task.WhenAll(LockLinkCut.DropAsync(victim.Node, peer, time), back)).Contains(true);
                break;
        }

        if (happened)
        {
            _happened.Enqueue(fault);
        }
    }

    private LockdFault Draw()
    {
        if (_deck.Count == 0)
        {
            LockdFault[] kinds = Enum.GetValues<LockdFault>();
            random.Shuffle(kinds);
            _deck = new Queue<LockdFault>(kinds);
        }

        return _deck.Dequeue();
    }
}
