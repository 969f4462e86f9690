using Cluster.Api.Contract;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>Mounts while networks fail, though every node keeps its quorum.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedGuests))]
public class KernelNetworkTests(SharedGuests shared)
{
    private const string Service = "/host/$NODE/services/cluster-dlmd";
    private const string Variables = "me=${NODE#n}";
    private const string Sctp = "--protocol sctp --address 10.78.0.$me --address 10.77.0.$me";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public Task A_cut_between_two_kernels_fences_one_before_its_locks_pass_on() => shared.RunAsync(
        async (running, _, n2, n3) =>
        {
            string file = $"{Volume.Gfs2.Folder}/across-the-cut";
            Handover locks = await Handover.PrepareAsync(holder: n3, waiter: n2);
            await n3.RunAsync($"for i in $(seq 20); do echo $i >{file}$i; done; sync -f {file}1", Cancellation);
            Task granted = locks.AfterPowerOffAsync();

            running.Cluster.Network.Cut(n2, n3);

            Assert.Equal("20\n", await n2.RunAsync($"cat {file}* | wc -l", Cancellation, GuestWait.Deadline));
            await granted;
            Assert.Contains("is cut off from n2", (await running.LedgerAsync(n2))[^1].Reason, StringComparison.Ordinal);

            running.Cluster.Network.Heal();
            await running.BootAsync(n3);
            await running.Cluster.WaitUntilUpAsync(Cancellation);
            await running.UntilAsync("the end of the cut", n3, seen => seen.Cuts is null);
        },
        fenced: "n3");

    [Fact]
    public Task With_sctp_mounts_outlast_their_first_network() => shared.RunAsync(async (running, n1, n2, n3) =>
    {
        await UnmountAsync(running);
        await OnAllAsync(running, $"ip address add 10.78.0.$me/24 dev eth0; cp {Service} /run/with-tcp");
        IReadOnlyList<NodeDocument> nodes = (await running.UntilAsync("the nodes", n1, _ => true)).Nodes;
        foreach (NodeDocument node in nodes)
        {
            string added = node.Addresses[0].Replace("10.77.", "10.78.", StringComparison.Ordinal);
            await running.CtlAsync(
                n1, "nodes", "set", node.Name, "--address", node.Addresses[0], "--address", added, "--who", "operator");
        }

        Assert.Matches(
            "(?s)modprobe sctp.*exit 2",
            await n1.RunAsync($"{Variables}; svc stop cluster-dlmd; cluster-dlmd {Sctp} 2>&1 || echo exit $?", Cancellation));

        await Task.WhenAll(UseSctpAsync(n1), UseSctpAsync(n2));
        await Volume.Gfs2.MountAsync(n1, Cancellation);
        string mount = $"mount -t gfs2 {Volume.Gfs2.Device} {Volume.Gfs2.Folder}";
        Assert.Contains("same --protocol", await n3.RunAsync($"{mount} || dmesg", Cancellation), StringComparison.Ordinal);

        await UseSctpAsync(n3);
        await running.MountEverywhereAsync();
        await n2.RunAsync("svc restart cluster-dlmd; svc wait cluster-dlmd", Cancellation);
        Handover locks = await Handover.PrepareAsync(holder: n3, waiter: n1);

        // Frames for the first network go to a port that the switch does not have.
        await OnAllAsync(
            running, "for n in 1 2 3; do ip neigh replace 10.78.0.$n lladdr 52:54:00:77:00:63 nud permanent dev eth0; done");

        // GFS2 itself does not make appends from different nodes atomic.
        await OnAllAsync(running, $"(flock 1; echo $NODE) >>{Volume.Gfs2.Folder}/second-network");
        locks.AssertWaiting("when the first network failed");
        await locks.ReleaseAsync();
        Assert.Equal("n1\nn2\nn3\n", await n2.RunAsync($"sort {Volume.Gfs2.Folder}/second-network", Cancellation));
        Assert.Matches(@"(?m)^10\.78\.0\.\d .* [01]$", await n1.RunAsync("cat /proc/net/sctp/remaddr", Cancellation));

        await OnAllAsync(running, "for n in 1 2 3; do ip neigh delete 10.78.0.$n dev eth0; done");
        await UnmountAsync(running);
        await OnAllAsync(running, $"cp /run/with-tcp {Service}; svc restart cluster-dlmd; svc wait cluster-dlmd");
        foreach (NodeDocument node in nodes)
        {
            await running.CtlAsync(n1, "nodes", "set", node.Name, "--address", node.Addresses[0], "--who", "operator");
        }

        await running.MountEverywhereAsync();
    });

    private static Task<string> UseSctpAsync(Guest guest) => guest.RunAsync(
        $"{Variables}; modprobe sctp; sed \"s/exec cluster-dlmd/& {Sctp}/\" /run/with-tcp >{Service}; "
            + "svc restart cluster-dlmd; svc wait cluster-dlmd",
        Cancellation);

    private static async Task UnmountAsync(RunningGuests running)
    {
        foreach (Volume volume in RunningGuests.Volumes)
        {
            await Task.WhenAll(running.Guests.Select(guest => volume.UnmountAsync(guest, Cancellation)));
        }

        await OnAllAsync(running, "while [ -n \"$(ls /sys/kernel/dlm)\" ]; do sleep 0.3; done");
        await running.UntilAsync(
            "empty or forgotten lock spaces", running.Guests[0], seen => seen.Groups.All(group => group.Members.Count == 0));
    }

    private static Task<string[]> OnAllAsync(RunningGuests running, string script) =>
        Task.WhenAll(running.Guests.Select(guest => guest.RunAsync($"{Variables}; {script}", Cancellation)));
}
