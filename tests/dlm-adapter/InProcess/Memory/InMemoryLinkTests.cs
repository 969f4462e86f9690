using System.Net;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.InProcess.Testing;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

public sealed class InMemoryLinkTests
{
    private static readonly LockSpaceSettings s_settings = new() { Name = "s", MovesTrees = false };

    [Fact]
    public async Task Members_on_the_link_do_not_connect_to_each_other_and_reach_the_rest_by_TCP()
    {
        ScriptedCluster cluster = new();
        CapturingLogger log = new();
        InMemoryLink link = new();
        List<MemberNetwork> networks = [];
        Task<LockSpace> JoinAsync(InMemoryLink on)
        {
            ScriptedNode node = cluster.AddNode($"n{networks.Count + 1}");
            networks.Add(MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), node.Id, log));
            LockSpaceSettings settings = s_settings with { Link = on, Logger = log };
            return LockManager.JoinAsync(cluster.Connect(node), settings, networks[^1], () => node.Now, default);
        }

        await using LockSpace one = await JoinAsync(link);
        await using LockSpace two = await JoinAsync(link);
        await using LockSpace apart = await JoinAsync(new InMemoryLink());
        await Eventually.Holds(() => cluster.IsReady("s", 3), "three members", cluster.Describe);
        await CountTogetherAsync([one, two, apart], rounds: 100);

        Assert.Equal([3u], networks[0].Peers.Select(peer => peer.Node).Distinct());
        Assert.Equal([3u], networks[1].Peers.Select(peer => peer.Node).Distinct());
        Assert.Equal([1u, 2u], networks[2].Peers.Select(peer => peer.Node).Distinct().Order());
        Assert.Empty(log.Errors);
    }

    [Fact]
    public async Task Members_that_call_each_other_at_once_do_not_deadlock()
    {
        await using InMemoryCluster cluster = new();
        await CountTogetherAsync([await JoinAsync(cluster, "n1"), await JoinAsync(cluster, "n2")], rounds: 3000);
    }

    [Fact]
    public async Task A_lock_at_another_member_is_granted_within_the_call()
    {
        await using InMemoryCluster cluster = new();
        (LockSpace master, LockSpace user) = (await JoinAsync(cluster, "n1"), await JoinAsync(cluster, "n2"));
        await Eventually.Ends(master.LockAsync("r", LockMode.NL).AsTask(), "the master's lock");

        // Not each one: another thread may be delivering at that moment.
        await Eventually.Holds(
            async () =>
            {
                ValueTask<HeldLock> asked = user.LockAsync("r", LockMode.EX);
                bool isGranted = asked.IsCompletedSuccessfully;
                await (await asked).UnlockAsync();
                return isGranted;
            },
            "a grant within the call");
    }

    [Fact]
    public async Task A_value_block_is_not_shared_with_the_buffer_of_its_writer()
    {
        await using InMemoryCluster cluster = new();
        (LockSpace reader, LockSpace writer) = (await JoinAsync(cluster, "n1"), await JoinAsync(cluster, "n2"));
        LockRequestOptions withValue = new() { Flags = LockFlags.ValBlk };
        HeldLock reading = await Eventually.Ends(reader.LockAsync("r", LockMode.NL).AsTask(), "the reader's lock");
        HeldLock writing = await Eventually.Ends(writer.LockAsync("r", LockMode.EX, withValue).AsTask(), "the writer's lock");
        byte[] buffer = [.. Enumerable.Repeat((byte)7, writer.ValueBlockSize)];
        writing.SetValueBlock(buffer);
        await writing.UnlockAsync();
        Array.Clear(buffer);

        await Eventually.Ends(reading.ConvertAsync(LockMode.PR, withValue).AsTask(), "the conversion");
        Assert.Equal(Enumerable.Repeat((byte)7, buffer.Length), reading.ValueBlock.ToArray());
    }

    private static Task<LockSpace> JoinAsync(InMemoryCluster cluster, string node) => cluster.AddNode(node).JoinAsync(s_settings);

    // Each member masters one counter, and two users of each member increment all of them.
    private static async Task CountTogetherAsync(LockSpace[] spaces, int rounds)
    {
        int[] counters = new int[spaces.Length];
        for (int i = 0; i < spaces.Length; i++)
        {
            await Eventually.Ends(spaces[i].LockAsync($"r{i}", LockMode.NL).AsTask(), "a master's lock");
        }

        Task[] users = [.. spaces.Concat(spaces).Select(space => Task.Run(async () =>
        {
            for (int step = 0; step < rounds * counters.Length; step++)
            {
                int at = step % counters.Length;
                await using HeldLock held = await space.LockAsync($"r{at}", LockMode.EX);
                int seen = counters[at];
                Thread.SpinWait(10);
                counters[at] = seen + 1;
            }
        }))];
        await Eventually.Ends(Task.WhenAll(users), "all users", () => string.Join("; ", spaces.Select(space => space.Status)));
        Assert.All(counters, counter => Assert.Equal(rounds * users.Length, counter));
    }
}
