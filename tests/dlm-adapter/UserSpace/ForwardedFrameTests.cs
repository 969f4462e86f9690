using Cluster.Locks.UserSpace.Protocol;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Whatever a client sends to its lockd, the link to the master stays in working order.</summary>
public sealed class ForwardedFrameTests
{
    private const int Resources = 8;
    private const ulong Last = 1000;

    [Tier(Tier.Default)]
    [Fact]
    public Task Random_frames_do_not_block_the_link() => RunAsync(seed: 1, sessions: 3);

    [Tier(Tier.Full)]
    [Fact]
    public Task Nor_do_many_more() => RunAsync(seed: 2, sessions: 100);

    [Fact]
    public async Task A_conflict_in_a_request_is_ignored()
    {
        await using TestCluster cluster = await StartAsync();
        await using RawClient raw = await RawClient.GreetedAsync(cluster[1].Socket);
        ByteRange range = new() { Last = 9, Conflict = new Conflict { Mode = Mode.Ex, First = 2, Last = 1 } };
        raw.Send(new ClientMessage { TakeLock = new TakeLock { Lock = 1, Resource = "r0", Mode = Mode.Ex, Range = range } });

        Assert.Equal(new ByteRange { Last = 9, Process = Environment.ProcessId }, (await raw.ReceiveAsync()).Granted.Held.Range);
        raw.Send(new ClientMessage { Goodbye = new Goodbye() });
    }

    // The first node masters all resources.
    private static async Task<TestCluster> StartAsync()
    {
        TestCluster cluster = await TestCluster.StartAsync(2);
        Client.LockdClient first = await cluster[0].ConnectAsync();
        for (int each = 0; each <= Resources; each++)
        {
            await first.LockAsync($"r{each}", LockMode.NL);
        }

        return cluster;
    }

    private static async Task RunAsync(int seed, int sessions)
    {
        Random random = new(seed);
        await using TestCluster cluster = await StartAsync();
        int granted = 0;
        for (int session = 0; session < sessions; session++)
        {
            await using RawClient raw = await RawClient.GreetedAsync(cluster[1].Socket);
            for (ulong number = 1; number <= 60; number++)
            {
                raw.Send(new ClientMessage { TakeLock = Take(random, number) });
                bool isHeld = await AwaitMasterAsync(raw, number);
                granted += isHeld ? 1 : 0;
                foreach (ClientMessage change in Changes(random, number, isHeld))
                {
                    raw.Send(change);
                }
            }

            await AwaitMasterAsync(raw, 0);
            raw.Send(new ClientMessage { Goodbye = new Goodbye() });
        }

        Assert.True(granted > 3 * sessions, $"too tame: {granted} grants");
        Assert.All(cluster.Nodes, node => Assert.Equal(0, node.Lockd.GetStatus("s")!.Counters.MessagesRefused));
    }

    // A request for a free resource passes over the link behind all earlier ones. True if the given lock was granted by then.
    private static async Task<bool> AwaitMasterAsync(RawClient raw, ulong number)
    {
        raw.Send(new ClientMessage { TakeLock = new TakeLock { Lock = Last, Resource = $"r{Resources}", Mode = Mode.Nl } });
        bool isHeld = false;
        for (ServerMessage answer; (answer = await raw.ReceiveAsync()).Granted?.Lock != Last;)
        {
            Assert.Null(answer.Ended);
            isHeld |= answer.Granted?.Lock == number;
        }

        raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = Last } });
        return isHeld;
    }

    private static TakeLock Take(Random random, ulong number) => new()
    {
        Lock = number,
        Resource = $"r{random.Next(Resources)}",
        Mode = AnyMode(random),
        Flags = Flags(random) & ~(uint)LockFlags.Persistent,
        Owner = new string('語', Pick(random, 0, 0, 1, 64, 200)),
        Parent = Pick<ulong>(random, 0, 0, 0, number - 1),
        Deadlock = new DeadlockTerms { Priority = -random.Next(), IntervalMs = Pick(random, -1, 1, 1, long.MaxValue) },
        Range = random.Next(3) == 0 ? null : new ByteRange
        {
            First = Position(random),
            Last = Position(random),
            Grow = random.Next(4) == 0,
            Family = Position(random),
            Process = -random.Next(2),
            Tests = (Mode)random.Next(7),
            Conflict = new Conflict { Mode = AnyMode(random), First = Position(random), Last = Position(random) },
        },
    };

    private static IEnumerable<ClientMessage> Changes(Random random, ulong number, bool isHeld)
    {
        ByteString value = ByteString.CopyFrom(new byte[Pick(random, 0, 32, 300)]);
        yield return new() { TakeGlimpse = new() { Request = number, Resource = $"r{random.Next(Resources)}", TimeoutMs = 20 } };
        yield return new() { RenewCached = new() { Request = number, Lock = number, Tokens = Pick(random, 0u, 1u, 4096u) } };
        if (isHeld)
        {
            ConvertLock conversion = new() { Lock = number, Mode = AnyMode(random), Flags = Flags(random), Value = value };
            yield return new() { ConvertLock = conversion };
        }

        if (random.Next(4) > 0)
        {
            LockFlags flags = Pick(random, LockFlags.None, LockFlags.IvValBlk, LockFlags.ValBlk | LockFlags.IvValBlk);
            yield return new() { ReleaseLock = new() { Lock = number, Flags = (uint)flags, Value = value } };
        }
    }

    private static T Pick<T>(Random random, params ReadOnlySpan<T> choices) => choices[random.Next(choices.Length)];

    private static Mode AnyMode(Random random) => (Mode)random.Next(1, 7);

    private static ulong Position(Random random) => Pick<ulong>(random, 0, (ulong)random.Next(100), ulong.MaxValue);

    private static uint Flags(Random random) =>
        (uint)(random.Next(2) == 0 ? 0 : random.Next(1 << 16) & random.Next() & random.Next());
}
