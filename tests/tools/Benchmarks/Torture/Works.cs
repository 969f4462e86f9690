using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>The planned works, by the manual. The operator stops at the first command that fails, and repairs nothing.</summary>
/// <param name="room">The machines.</param>
/// <param name="terminal">Runs the commands.</param>
/// <param name="worked">The node being worked on.</param>
/// <param name="middle">Called between the steps, with the milliseconds until the middle of the work.</param>
internal sealed partial class Works(Room room, Terminal terminal, Machine worked, Action<int> middle)
{
    /// <summary>The flag of a machine that the operator does not let boot.</summary>
    public const string KeptOff = "unbootable-by-operator";

    private const string Wait = "--wait --timeout 60";

    /// <summary>Tells whether the work was completed.</summary>
    public async Task<bool> RunAsync() => room.Plan.Cell.Work switch
    {
        Work.None => true,
        Work.Drain => await DrainAsync(),
        Work.Maintenance => await MaintainAsync(),
        Work.DrainedMaintenance => await DrainAsync() && Middle() && await MaintainAsync(),
        Work.SilentMaintenance => await MaintainAsync() && Middle() && Silence(),
        Work.Reboot => await RebootAsync(),
        Work.DrainedReboot => await DrainAsync() && await RebootAsync() && await ResumeAsync(),
        Work.Restart => Middle(100, 600) && await terminal.TypeAsync(worked, "systemctl reload clusterd"),
        Work.LockdStop => await terminal.TypeAsync(worked, "systemctl stop lockd"),
        Work.Upgrade => await UpgradeAsync(),
        Work.AddNode => await AdmitAsync() && Middle() && await BootAsync(room.Machines[^1]),
        Work.RemoveNode => await DrainAsync() && await StopAsync() && Middle() && await RemoveAsync(),
        Work.ReplaceNode => await DrainAsync() && await StopAsync() && await RemoveAsync()
            && Middle() && await AdmitAsync() && await BootAsync(room.Machines[^1]),
        Work.Votes => await ChangeVotesAsync(),
        Work.Settings => await ChangeSettingAsync(),
        Work.Devices => await ChangeDeviceAsync(),
        Work.Drill => await DrillAsync(),
        Work.Move => await MoveAsync(),
        Work.Shutdown => Middle(300, 3000) && await ShutDownAsync(),
        Work.ColdStart => await ColdStartAsync(),
        Work.ServiceBounce => Middle(500, 3000) && await RestartServiceAsync(),
        Work.Unmanaged => await UnmanageAsync(),
        Work.UnmetCondition => await LoseConditionAsync(),
        Work.ServiceRetry => await FailEverywhereAsync(),
        _ => throw new InvalidOperationException($"the torture lacks the work of {room.Plan.Cell}; add it to Works"),
    };

    /// <summary>A step that always succeeds. A work of one command has its middle while that runs.</summary>
    private bool Middle(int leastMs = 0, int limitMs = 1)
    {
        middle(room.Plan.Draw("middle", leastMs, limitMs));
        return true;
    }

    private async Task<bool> TypeAsync(string arguments, Action succeeded)
    {
        bool isDone = await terminal.TypeAsync($"clusterctl {arguments}");
        if (isDone)
        {
            succeeded();
        }

        return isDone;
    }

    private Task<bool> DrainAsync()
    {
        worked.IsDrained = null;
        return TypeAsync($"drain {worked.Name} {Wait}", () =>
        {
            worked.IsDrained = true;
            room.Record(worked, "idle drain");
            room.Record(worked, "announced");
        });
    }

    private async Task<bool> ResumeAsync()
    {
        room.Record(worked, "resumed");
        return await TypeAsync($"drain {worked.Name} --end", () => worked.IsDrained = false)
            && await terminal.TypeAsync(worked, "systemctl start lockd");
    }

    private async Task<bool> MaintainAsync()
    {
        worked.IsInMaintenance = null;
        bool isDone = await TypeAsync($"maintenance {worked.Name}", () =>
        {
            worked.IsInMaintenance = true;
            terminal.ExpectNode(worked, node => node.Maintenance);
            worked.IsUnprepared = terminal.Printed.Contains("has not confirmed that it is prepared", StringComparison.Ordinal);
            room.Record(worked, "announced");
        });
        return isDone && !worked.IsUnprepared;
    }

    private bool Silence()
    {
        room.Say($"{worked.Name} falls silent");
        worked.IsStopped = worked.IsSilenced = true;
        worked.Flag(KeptOff, true);
        if (!worked.TryHang())
        {
            worked.SwitchOff();
        }

        return true;
    }

    private async Task<bool> StopAsync()
    {
        // A node that leaves and rejoins is no longer drained, and one that crashes meanwhile still is.
        worked.IsDrained = worked.IsDrained == false ? false : null;
        worked.IsStopped = await terminal.TypeAsync(worked, $"systemctl stop {Machine.Rivals} {Machine.Holder} clusterd");
        worked.Flag(KeptOff, worked.IsStopped);
        return worked.IsStopped;
    }

    private async Task<bool> RebootAsync()
    {
        if (!await StopAsync())
        {
            return false;
        }

        worked.SwitchOff();
        await Task.Delay(1000);
        middle(0);
        await Task.Delay(room.Plan.Draw("off", 500, 4000));
        return await BootAsync(worked);
    }

    private Task<bool> BootAsync(Machine machine)
    {
        room.Say($"{machine.Name} is switched on");
        machine.IsStopped = false;
        machine.Flag(KeptOff, false);
        machine.Node.Power.On();
        return Room.WithinAsync(40, async () => await room.StatusAsync(machine) is { Quorum.Lease.Held: true });
    }

    /// <summary>The steps of the package's scripts.</summary>
    private async Task<bool> UpgradeAsync()
    {
        worked.Install(ProgramFolders.Present);
        return await terminal.TypeAsync(worked, "systemctl reload clusterd")
            && Middle()
            && await terminal.TypeAsync(worked, "clusterctl quorum")
            && await terminal.TypeAsync(worked, "systemctl try-restart lockd cluster-services");
    }

    private async Task<bool> AdmitAsync()
    {
        Machine spare = room.Machines[^1];
        string address = $"{spare.Node.Hosts[0]}:{spare.Node.PeerPort}";
        return await terminal.TypeAsync(room.AddDevice(spare))
            && await TypeAsync($"nodes add {spare.Name} --id {spare.Node.Id} --address {address}", () =>
            {
                spare.IsMember = true;
                terminal.ExpectNode(spare, node => node.Id == spare.Node.Id);
            });
    }

    private async Task<bool> RemoveAsync() =>
        await TypeAsync($"nodes remove {worked.Name} --yes", () =>
        {
            worked.IsMember = false;
            terminal.ExpectStatus(status => status.Nodes.All(node => node.Name != worked.Name));
        })
        && await terminal.TypeAsync($"clusterctl device remove bmc-{worked.Name} --yes");

    private async Task<bool> ChangeVotesAsync() =>
        await terminal.TypeAsync($"clusterctl nodes set {worked.Name} --votes 2")
        && Middle()
        && await TypeAsync($"nodes set {worked.Name} --votes 1", () =>
        {
            terminal.ExpectNode(worked, node => node.Votes == 1);
            terminal.ExpectStatus(status => !Observer.IsSecondVoteBinding(status));
        });

    private Task<bool> ChangeSettingAsync() =>
        TypeAsync("settings set timing.tolerance=7s", () => terminal.ExpectStatus(status => status.ToleranceMs == 7000));

    private Task<bool> ChangeDeviceAsync() =>
        TypeAsync($"device set bmc-{worked.Name} -p port=623 --off-timeout 17s", () => terminal.Expect(async leader =>
            await leader.RunAsync($"clusterctl device show bmc-{worked.Name} --json", TimeSpan.FromSeconds(10)) is { } shown
            && shown.Output.Contains("17000", StringComparison.Ordinal)));

    private async Task<bool> DrillAsync()
    {
        worked.IsDrained = null;
        middle(room.Plan.Draw("middle", 2000, 7000));
        bool isDone = await TypeAsync($"fence {worked.Name} --drill --yes --drain-timeout 30 --boot-timeout 40", () =>
        {
            worked.IsDrained = false;
            terminal.Require(worked.Node.Power.Done.Contains("off"), "the machine was never off");
        });

        // The manual's last step for a drill that ends without a reboot.
        if (!isDone && worked.HasStopped(Machine.Lockd))
        {
            await terminal.TypeAsync(worked, "systemctl start lockd");
        }

        return isDone;
    }

    private Task<bool> MoveAsync()
    {
        int before = room.Read().Position;
        Machine to = room.Members.Where(each => each != worked && !each.IsArbiter)
            .OrderBy(each => room.Plan.Draw($"move to {each.Name}", 0, 1000)).First();
        return TypeAsync($"service move {Journal.Service} {to.Name} {Wait}", () =>
            terminal.Require(room.Read().Has(to.Name, $"use {Journal.Service}", before), "the service has not run there"));
    }

    private async Task<bool> ShutDownAsync()
    {
        if (!await terminal.TypeAsync("clusterctl shutdown --yes --timeout 60"))
        {
            return false;
        }

        int answered = room.Read().Position;
        foreach (Machine machine in room.Members)
        {
            room.Record(machine, "idle shutdown");
        }

        // A machine that boots after the answer starts its daemon, as in any cold start.
        bool haveExited = await Room.WithinAsync(30, () => room.Members.All(each => each.Fault != FaultKind.None
            || room.Read().Has(each.Name, "boot", answered) || each.ProcessOf(Machine.Daemon) is null));
        terminal.Require(haveExited, "the daemon of a sound machine still ran 30 s later");
        return true;
    }

    private async Task<bool> ColdStartAsync()
    {
        List<Task<bool>> boots = [];
        foreach (Machine machine in room.Members.OrderBy(each => room.Plan.Draw($"boot of {each.Name}", 0, 1000)))
        {
            boots.Add(BootAsync(machine));
            await Task.Delay(room.Plan.Draw($"after {machine.Name}", 0, 3000));
        }

        middle(room.Plan.Draw("middle", 0, 3000));
        return (await Task.WhenAll(boots)).All(hasJoined => hasJoined);
    }
}
