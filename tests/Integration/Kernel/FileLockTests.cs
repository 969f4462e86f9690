using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>flock and fcntl across nodes, as the usual test programs and applications see them.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedGuests))]
public class FileLockTests(SharedGuests shared)
{
    public static TheoryData<string> Types => [.. RunningGuests.Volumes.Select(volume => volume.Type)];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Types))]
    public Task Ping_pong_shows_coherent_data_on_three_nodes(string type) => shared.RunAsync(async (running, n1, _, _) =>
    {
        // When two nodes create a file at once, OCFS2 fails one with EEXIST, also without O_EXCL.
        string file = $"{FolderOf(type)}/ping-pong";
        await n1.RunAsync($"touch {file}", Cancellation);
        PingPong ring = new(running.Guests, file, "-rw");

        // No node can overtake another, so once all are in the ring, a byte grows by three between two visits.
        await GuestWait.UntilAsync(
            () => ring.Increments.All(seen => seen is [.., 3]), () => $"an increment of 3 on each node: {ring}", Cancellation);
        int[][] settled = ring.Increments;
        await ring.MeasureAsync(5, Cancellation);

        Assert.Equal(settled, ring.Increments);
        await ring.StopAsync(Cancellation);
    });

    [Theory]
    [MemberData(nameof(Types))]
    public Task The_lock_stressors_of_stress_ng_pass(string type) => shared.RunAsync((running, _, _, _) =>
        Task.WhenAll(running.Guests.DistinctBy(guest => guest.Kernel).Select(guest => StressAsync(guest, FolderOf(type)))));

    [Theory]
    [MemberData(nameof(Types))]
    public Task Byte_ranges_conflict_across_nodes_and_a_killed_waiter_leaves_nothing(string type) =>
        shared.RunAsync(async (_, n1, n2, n3) =>
        {
            string file = $"fcntl {FolderOf(type)}/ranges";
            GuestLock holder = await GuestLock.HoldAsync(n2, $"{file} 100 50", Cancellation);

            Assert.Equal("busy 100 50", await GuestLock.TryAsync(n1, $"{file} 149 10", Cancellation));
            Assert.Equal("busy 100 50", await GuestLock.TryAsync(n3, $"{file} 0 0", Cancellation));
            Assert.Equal("held", await GuestLock.TryAsync(n1, $"{file} 150 0", Cancellation));
            Assert.Equal("held", await GuestLock.TryAsync(n3, $"{file} 0 100", Cancellation));

            GuestLock killed = await GuestLock.QueueAsync(n1, $"{file} 0 0", Cancellation);
            GuestLock waiter = await GuestLock.QueueAsync(n3, $"{file} 120 1", Cancellation);
            await killed.KillAsync(Cancellation);
            Assert.True(waiter.IsWaiting);
            await holder.KillAsync(Cancellation);
            await waiter.GrantedAsync(Cancellation);

            Assert.Equal("busy 120 1", await GuestLock.TryAsync(n1, $"{file} 0 0", Cancellation));
            await waiter.KillAsync(Cancellation);
        });

    [Fact]
    public Task A_signal_cancels_a_wait()
    {
        Assert.SkipUnless(CanCancel(KernelSettings.Kernels[^1]), "CLUSTER_KERNELS does not end with a kernel from 6.6 on");
        return shared.RunAsync(async (_, n1, n2, n3) =>
        {
            string file = $"fcntl {Volume.Gfs2.Folder}/cancelled";
            GuestLock holder = await GuestLock.HoldAsync(n1, file, Cancellation);
            GuestLock cancelled = await GuestLock.QueueAsync(n2, file, Cancellation);
            GuestLock next = await GuestLock.QueueAsync(n3, file, Cancellation);

            await cancelled.InterruptAsync(Cancellation);
            await holder.KillAsync(Cancellation);

            await next.GrantedAsync(Cancellation);
            await Task.WhenAll(cancelled.KillAsync(Cancellation), next.KillAsync(Cancellation));
        });
    }

    private static string FolderOf(string type) => RunningGuests.Volumes.Single(volume => volume.Type == type).Folder;

    /// <summary>In older kernels only a fatal signal ends a wait for a POSIX lock.</summary>
    private static bool CanCancel(string kernel) => Version.Parse(kernel) >= new Version(6, 6);

    private static async Task StressAsync(Guest guest, string folder)
    {
        // locka and lockofd unlock only from their 1,024th operation on.
        (string Name, int Operations)[] stressors =
            [("fcntl", 50), ("flock", 200), ("lockf", 300), ("locka", 2200), ("lockofd", 2200)];

        // The lockf stressor ends its waiting child with a signal that is not fatal.
        string output = await guest.RunAsync(
            $"""
            mkdir {folder}/stress-$NODE && cd {folder}/stress-$NODE
            stress-ng --verify --metrics-brief --timeout 170 {(CanCancel(guest.Kernel) ? "" : "--lockf-nonblock")} \
              {string.Join(' ', stressors.Select(each => $"--{each.Name} 1 --{each.Name}-ops {each.Operations}"))} 2>&1
            """,
            Cancellation,
            2 * Guest.DefaultLimit);

        Assert.False(output.Contains("fail:", StringComparison.Ordinal), output);
        foreach ((string name, int operations) in stressors)
        {
            Match done = Regex.Match(output, $@"\] {name} +(\d+) ");
            Assert.True(done.Success && int.Parse(done.Groups[1].ValueSpan, CultureInfo.InvariantCulture) >= operations, output);
        }
    }
}
