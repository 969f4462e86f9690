using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Torture;

/// <summary>Holds back the lock traffic from one machine to another, and then delivers all of it.</summary>
internal sealed class SlowLink(Room room, Machine from, Machine to)
{
    private const int SeriesMs = 50_000;

    /// <summary>A series of short holds, which expel no member, or one long one.</summary>
    public static int DurationMs(RoundPlan plan) => IsSeries(plan) ? SeriesMs : plan.Draw("slow link lasts", 10_000, 60_001);

    /// <summary>Holds the link before it returns. The task ends with the fault, and counts the late frames.</summary>
    /// <param name="drop">Keeps the packets that fit a match from their receiver, and returns what ends that.</param>
    /// <param name="end">The end of the fault.</param>
    public async Task<int> RunAsync(Func<string, Action> drop, CancellationToken end)
    {
        RoundPlan plan = room.Plan;
        (int port, int frames) = (to.Node.LockdPort, 0);
        for (int number = 0; !end.IsCancellationRequested; number++)
        {
            int late = await room.Network.DeliverLateAsync(from.Node.Id, to.Node.Id, port, async () =>
            {
                Action pass = drop($"ip saddr {NamespaceNetwork.Address(from.Node.Id, network: 0)} tcp dport {port}");
                room.Say($"the lock link from {from.Name} to {to.Name} stands still");
                await WaitAsync(IsSeries(plan) ? plan.Draw($"hold {number}", 3500, 6000) : Timeout.Infinite);
                pass();
            });
            room.Say($"{late} frames arrive late");
            frames += late;
            await WaitAsync(plan.Draw($"gap {number}", 2000, 3000));
        }

        return frames;

        async Task WaitAsync(int milliseconds) =>
            await Task.Delay(milliseconds, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static bool IsSeries(RoundPlan plan) => plan.Draw("slow link is a series", 0, 3) > 0;
}
