using System.Diagnostics;
using Cluster.Linux;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support.Matrix;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Torture;

/// <summary>Strikes the faults of a round, and ends those that pass.</summary>
internal sealed class Faults(Room room) : IAsyncDisposable
{
    private const int VictimWaitSeconds = 30;

    private readonly Lock _gate = new();
    private readonly List<Func<LinkCuts, LinkCuts>> _cuts = [];
    private readonly List<Process> _hungDisks = [];

    /// <summary>A fault found nothing to strike, such as the lockd of a drained node.</summary>
    public bool HasMissed { get; private set; }

    /// <summary>
    /// Strikes before it returns, or else as soon as the victim runs. The task lasts as long as a passing fault.
    /// </summary>
    public async Task StrikeAsync(FaultKind kind, Machine machine, bool isPermanent)
    {
        Action? end = null;
        await Room.WithinAsync(VictimWaitSeconds, () => (end = TryBegin(kind, machine, isPermanent)) is not null);
        room.Say($"{Cell.Word(kind)} {(end is null ? "finds nothing to strike on" : "strikes")} {machine.Name}");
        if (end is null)
        {
            HasMissed = true;
            machine.FaultLasts = () => false;
            return;
        }

        machine.Fault = kind;
        room.Record(machine, "struck");
        if (kind == FaultKind.Blackout || !isPermanent)
        {
            await Task.Delay(DurationMs(kind));
            end();
            machine.FaultLasts = () => isPermanent;
            room.Say($"{Cell.Word(kind)} ends");
        }
    }

    /// <summary>A pause is well within the tolerance of 6 s, and a hang beyond it. Other faults may be either.</summary>
    public int DurationMs(FaultKind kind) => kind == FaultKind.SlowLockLink ? SlowLink.DurationMs(room.Plan)
        : kind == FaultKind.Pause || (kind != FaultKind.Hang && room.Plan.Draw($"{kind} is brief", 0, 2) == 0)
            ? room.Plan.Draw($"{kind} lasts", 500, 3000)
            : room.Plan.Draw($"{kind} lasts", 8000, 25_000);

    public async ValueTask DisposeAsync()
    {
        foreach (Process holder in _hungDisks)
        {
            holder.StandardInput.Close();
            await holder.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromSeconds(30));
            holder.Dispose();
        }
    }

    private static Action CutPower(Machine[] machines, string flag, Machine? lost)
    {
        lost?.Flag("unbootable-for-good", true);
        Array.ForEach(machines, machine => machine.Flag(flag, true));
        Task.WaitAll(machines.Select(machine => Task.Run(machine.SwitchOff)));
        return () =>
        {
            Array.ForEach(machines, machine => machine.Flag(flag, false));

            // A boot that a BMC has just begun in vain would make the machine look on.
            Thread.Sleep(300);
            Array.ForEach(machines, machine => machine.Node.Power.On());
        };
    }

    private static Action? TryHang(Machine machine, bool isPermanent)
    {
        if (!machine.TryHang())
        {
            return null;
        }

        machine.Flag("unbootable-for-good", isPermanent);
        return () =>
        {
            if (!machine.IsSilenced && machine.HasBooted)
            {
                machine.Node.Power.TryResume();
            }
        };
    }

    private static Action Kill(Machine machine, string unit)
    {
        machine.Flag($"broken-{unit}", true);
        _ = TrySignal(machine.ProcessOf(unit), NativeMethods.End);
        return () => machine.Flag($"broken-{unit}", false);
    }

    private static Action? TryFreeze(Machine machine, string unit)
    {
        int? process = machine.ProcessOf(unit);
        if (!TrySignal(process, NativeMethods.Freeze))
        {
            return null;
        }

        machine.FaultLasts = () =>
            machine.ProcessOf(unit) == process && ProcessStat.TryRead($"/proc/{process}") is { State: 'T' };
        return () => _ = !machine.IsSilenced && machine.FaultLasts() && TrySignal(process, NativeMethods.Thaw);
    }

    private static bool TrySignal(int? process, Action<int> signal)
    {
        if (process is null)
        {
            return false;
        }

        try
        {
            signal(process.Value);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Has a firewall drop the packets that arrive in a namespace and fit one of the matches.</summary>
    private static Action Drop(NetworkNamespace inside, Machine machine, params string[] matches)
    {
        string table = $"table inet fault_{machine.Name}";
        string rules = string.Concat(matches.Select(match => $"{match} drop\n"));
        inside.Exec("nft", ["-f", "-"], $"{table} {{\nchain arrivals {{\ntype filter hook input priority 0;\n{rules}}}\n}}\n");
        return () => inside.Exec("nft", ["-f", "-"], $"delete {table}\n");
    }

    /// <summary>Returns what ends the fault; null if its victim does not run.</summary>
    private Action? TryBegin(FaultKind kind, Machine machine, bool isPermanent)
    {
        (int id, int port, int count) = (machine.Node.Id, machine.Node.LockdPort, room.Machines.Count);
        machine.FaultLasts = () => true;
        return kind switch
        {
            FaultKind.PowerLoss => CutPower([machine], "unbootable-without-power", null),
            FaultKind.Blackout => CutPower([.. room.Members], "unbootable-in-blackout", isPermanent ? machine : null),
            FaultKind.Hang or FaultKind.Pause => TryHang(machine, isPermanent),
            FaultKind.Cut => Cut(cuts => cuts.WithIsolated(id, count, networks: 1)),

            // In its firewall, which spares ARP: without that the machine would soon stop sending too.
            FaultKind.OneWayCut => Cut(cuts => cuts.WithKernelDrop(id, output: false)),
            FaultKind.BlockedLockPort => Drop(room.Network.Node(id), machine, $"tcp dport {port}", $"tcp sport {port}"),
            FaultKind.SlowLockLink => TrySlowDown(machine),
            FaultKind.DeadBmc => Drop(room.Network.Bmcs, machine, $"ip daddr {NamespaceNetwork.BmcAddress(id)}"),
            FaultKind.HungDisk => HangDisk(machine),
            FaultKind.DaemonDeath => Kill(machine, Machine.Daemon),
            FaultKind.LockdDeath => Kill(machine, Machine.Lockd),
            FaultKind.SupervisorDeath => Kill(machine, Machine.Supervisor),
            FaultKind.DaemonHang => TryFreeze(machine, Machine.Daemon),
            FaultKind.LockdHang => TryFreeze(machine, Machine.Lockd),
            FaultKind.SupervisorHang => TryFreeze(machine, Machine.Supervisor),
            FaultKind.ClientPause => TryFreeze(machine, Machine.Holder),
            _ => throw new InvalidOperationException($"the torture lacks the fault {Cell.Word(kind)}; add it to Faults"),
        };
    }

    private Action Cut(Func<LinkCuts, LinkCuts> cut)
    {
        Change(() => _cuts.Add(cut));
        return () => Change(() => _cuts.Remove(cut));

        void Change(Action change)
        {
            lock (_gate)
            {
                change();
                room.Network.Apply(_cuts.Aggregate(LinkCuts.None, (cuts, more) => more(cuts)));
            }
        }
    }

    private Action? TrySlowDown(Machine machine)
    {
        Machine? sender = room.Members.Where(each => each != machine && !each.IsArbiter)
            .MinBy(each => room.Plan.Draw($"slow link from {each.Name}", 0, 1000));
        if (sender is null || machine.IsArbiter)
        {
            return null;
        }

        CancellationTokenSource end = new();
        Task<int> lateFrames = new SlowLink(room, sender, machine)
            .RunAsync(match => Drop(room.Network.Node(machine.Node.Id), machine, match), end.Token);
        return () =>
        {
            using (end)
            {
                end.Cancel();
                HasMissed |= lateFrames.GetAwaiter().GetResult() == 0;
            }
        };
    }

    private Action HangDisk(Machine machine)
    {
        Process holder = Process.Start(new ProcessStartInfo(Machine.Script("disk.sh"), ["hang", machine.Node.Folder])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        lock (_gate)
        {
            _hungDisks.Add(holder);
        }

        if (holder.StandardOutput.ReadLine() != "ready")
        {
            throw new InvalidOperationException($"the disk of {machine.Name} can't be mounted; a hung disk needs loop devices");
        }

        return holder.StandardInput.Close;
    }
}
