using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Kernel.Tests;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Failover.Tests;

/// <summary>Three guests under write load, of which one after the other fails.</summary>
internal sealed partial class FailoverRun(RunningGuests running)
{
    private const int DlmPort = 21064;
    private const int RecoveryDone = 0x40;

    private readonly WriteLoad _load = new();
    private readonly List<string> _failed = [];
    private Guest[] _alive = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Puts all guests to work, makes one or two fail, and checks their data before they mount again.</summary>
    /// <param name="fault">What happens.</param>
    /// <param name="toLeader">Whether it happens to the leader.</param>
    public async Task FailAsync(Fault fault, bool toLeader)
    {
        await running.MountEverywhereAsync();
        running.Guests.Except(_alive).ToList().ForEach(_load.Start);
        (Guest victim, Guest other, Guest survivor) = await ChooseAsync(toLeader);
        Guest[] victims = fault == Fault.KillDuringRecovery ? [victim, other] : [victim];
        Handover[] locks = await Task.WhenAll(victims.Select(holder => Handover.PrepareAsync(holder, survivor)));
        await Task.WhenAll(running.Guests.Select(CheckKernelLogAsync));
        await _load.AdvanceAsync(running.Guests);
        Log($"{fault} of {string.Join(" and ", victims.Select(guest => guest.Name))}{(toLeader ? ", the leader first" : "")}");

        Task granted = Task.WhenAll(locks.Select(each => each.AfterPowerOffAsync()));
        switch (fault)
        {
            case Fault.Partition:
                running.Cluster.Network.Isolate(victim);
                break;
            case Fault.Hang:
                victim.Power.Hang();
                break;
            case Fault.Kill:
                victim.Power.Kill();
                break;
            default:
                await KillDuringRecoveryAsync(victim, other, survivor);
                break;
        }

        await granted;
        _alive = [.. running.Guests.Except(victims)];
        _failed.AddRange(victims.Select(guest => guest.Name));
        await _load.AdvanceAsync(_alive);
        await _load.AuditFilesAsync(survivor, victims);
        IReadOnlyList<FenceOperationDocument> ledger = await running.LedgerAsync(survivor);
        Assert.Equal(_failed, ledger.Select(operation => operation.Node));
        Assert.All(ledger, operation => Assert.Equal(Evidence.ObservedOff, operation.Evidence));
        Log($"recovered; {_load.Writes} synced writes so far");
    }

    /// <summary>Checks all data and the file systems. The last victims stay away: others must replay their journals.</summary>
    public async Task FinishAsync()
    {
        await _load.StopAsync(_alive);
        await _load.AuditAsync(_alive[0]);
        foreach (Volume volume in RunningGuests.Volumes)
        {
            await Task.WhenAll(_alive.Select(guest => volume.UnmountAsync(guest, Cancellation)));

            // With -n both programs can exit with 0 in spite of a dirty journal, and fsck.ocfs2 in spite of any finding.
            ProcessResult fsck = await _alive[0].TryRunAsync($"fsck.{volume.Type} -f -n {volume.Device}", Cancellation);
            string output = $"{fsck.Output}{fsck.Error}exit code {fsck.ExitCode}";

            // Each failed guest had one process that created files.
            bool isClean =
                volume == Volume.Gfs2 ? Gfs2Check.IsClean(InterruptedCreates.Without(fsck, _failed.Count)) : fsck.ExitCode == 0;
            Promise.Kept(isClean && !FsckFinding().IsMatch(output), $"fsck.{volume.Type} found damage:\n{output}");
            Log(output);
        }

        await Task.WhenAll(_alive.Select(CheckKernelLogAsync));
    }

    private static void Log(string line) => TestContext.Current.TestOutputHelper?.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {line}");

    /// <summary>Checks the kernel's messages since the last call, and clears them.</summary>
    private static async Task CheckKernelLogAsync(Guest guest)
    {
        string messages = await guest.RunAsync("dmesg --read-clear", Cancellation);
        Promise.Kept(!KernelTrouble().IsMatch(messages), $"the kernel of {guest.Name} reports damage:\n{messages}");
    }

    private async Task<(Guest Victim, Guest Other, Guest Survivor)> ChooseAsync(bool leaderFirst)
    {
        ClusterDocument seen = await running.UntilAsync(
            "a leader", running.Guests[0], cluster => cluster.Nodes.Any(node => node.Leader));
        string leader = seen.Nodes.Single(node => node.Leader).Name;
        Guest[] order =
        [
            .. running.Guests
                .OrderBy(guest => (guest.Name == leader) != leaderFirst)
                .ThenBy(guest => _failed.Count(name => name == guest.Name)),
        ];
        return (order[0], order[1], order[2]);
    }

    private async Task KillDuringRecoveryAsync(Guest first, Guest second, Guest survivor)
    {
        // The second is a latecomer when quorum is regained, and the guests' grace for their first boot is minutes long.
        await running.CtlAsync(survivor, "settings", "set", "timing.startupGrace=30s", "--who", "the test");

        // A recovery takes milliseconds. It can't end while the kernels can't talk, so the second death falls into it.
        await second.RunAsync(
            $"for end in sport dport; do ip rule add to {survivor.Address} ipproto 6 $end {DlmPort} blackhole; done",
            Cancellation);
        first.Power.Kill();
        foreach (Volume volume in RunningGuests.Volumes)
        {
            string status = await survivor.RunAsync(
                $"""
                until [[ $(dmesg) = *'{volume.LockSpace}: remove member {first.Node.Id}'* ]]; do sleep 0.3; done
                cat /sys/kernel/dlm/{volume.LockSpace}/recover_status
                """,
                Cancellation);
            Assert.Equal(0, int.Parse(status, NumberStyles.HexNumber, CultureInfo.InvariantCulture) & RecoveryDone);
        }

        second.Power.Kill();

        // The survivor has no quorum until the first is back. That one votes, and mounts nothing.
        await running.BootAsync(first);
    }

    [GeneratedRegex(@"is dirty|Skipping journal replay|^\[[A-Z_]+\]", RegexOptions.Multiline)]
    private static partial Regex FsckFinding();

    [GeneratedRegex("BUG:|kernel BUG|Oops|fatal:|withdraw|OCFS2: ERROR|assertion")]
    private static partial Regex KernelTrouble();
}
