namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>
/// Processes on three nodes lock at random, while controllers are killed at any system call, nodes die and join, links break,
/// leases run out and /run fills up. Now and then all is repaired, and every call must end.
/// </summary>
internal sealed class PosixSimulation
{
    private const int Rounds = 4;
    private const int StepsInRound = 500;

    private readonly PosixChecker _checker = new();
    private readonly PosixCluster _cluster;
    private readonly Random _random;
    private int _killsInThousand;
    private int _lastProcess;

    private PosixSimulation(int seed, PosixMutation mutation) => (_cluster, _random) = (new(mutation), new Random(seed));

    public static PosixChecker Run(int seed, PosixMutation mutation = PosixMutation.None)
    {
        PosixSimulation simulation = new(seed, mutation);
        try
        {
            simulation.Run();
        }
        catch (InvalidOperationException e)
        {
            simulation._checker.Violations.Add($"invariant: {e}");
        }

        return simulation._checker;
    }

    private void Run()
    {
        for (int round = 0; round < Rounds && _checker.Violations.Count == 0; round++)
        {
            while (_cluster.Nodes.Count < 3)
            {
                Join();
            }

            bool hasFaults = _random.Next(4) > 0;
            _killsInThousand = hasFaults ? _random.Next(15) : 0;
            for (int step = 0; step < StepsInRound && _checker.Violations.Count == 0; step++)
            {
                Step(Pick(_cluster.Nodes), hasFaults);
                _checker.Check();
            }

            Repair();
        }

        CloseEverything();
    }

    private void Join()
    {
        PosixNode node = _cluster.Join();
        _checker.Processes.AddRange(Enumerable.Range(0, 3).Select(_ => new PosixProcess(node, ++_lastProcess)));
        node.Kernel.AtSystemCall = () =>
        {
            if (_random.Next(1000) < _killsInThousand)
            {
                _checker.Seen.Add("killed at a system call");
                PosixCluster.KillController();
            }
        };
    }

    private void Step(PosixNode node, bool hasFaults)
    {
        switch (_random.Next(200))
        {
            case < 40 when !node.IsDown:
                Act(Pick(_checker.Processes.FindAll(process => process.Node == node)));
                break;
            case < 80:
                _cluster.TryRead(node);
                break;
            case < 165:
                _cluster.TryDeliver(node, _random.Next(100));
                break;
            case < 187:
                _cluster.TryChange(node);
                break;
            case < 191:
                _cluster.Tick();
                break;
            case < 198:
                RepairOne(node);
                break;
            case 199 when hasFaults && !node.IsDown:
                Break(node);
                break;
        }
    }

    private void Act(PosixProcess process)
    {
        int choice = _random.Next(20);
        if (process.Call is { } call)
        {
            if (call.Request.Waits && !process.IsInterrupted && choice == 0)
            {
                _checker.Seen.Add("waiter killed");
                process.Kill();
            }
            else if (call.Request.Waits && !process.IsInterrupted && choice == 1)
            {
                process.IsInterrupted = true;
                process.Node.Kernel.Interrupt(call);
            }

            return;
        }

        ulong inode = (ulong)_random.Next(LockedBytes.Files), first = (ulong)_random.Next(LockedBytes.PerFile);
        ulong last = first + (ulong)_random.Next(4) is var end && end < LockedBytes.PerFile - 1 ? end : PlockRecord.EndOfFile;
        PlockRecord wanted = Fcntl.Write(process.Id, first, last) with { Inode = inode, IsExclusive = _random.Next(3) > 0 };
        if (choice == 0)
        {
            process.Close(inode);
            return;
        }

        process.Begin(choice switch
        {
            < 8 => wanted,
            < 10 => wanted with { Waits = true },
            < 13 => wanted with { Operation = PlockOperation.Get },
            _ => wanted with { Operation = PlockOperation.Unlock, IsExclusive = false },
        });
    }

    private void Break(PosixNode node)
    {
        switch (_random.Next(5))
        {
            case 0 when _cluster.Nodes.Count(each => !each.IsDown) > 1:
                _checker.Seen.Add("node down");
                _cluster.DeclareDown(node);
                break;
            case 1:
                _cluster.Crash(node);
                break;
            case 2:
                node.HasLease = false;
                break;
            case 3:
                node.IsRunFull = true;
                break;
            default:
                _cluster.BreakLink(node, Pick(_cluster.Nodes));
                break;
        }
    }

    private void RepairOne(PosixNode node)
    {
        if (node.Driver is { IsStalled: true })
        {
            _checker.Seen.Add("journal full");
        }

        (node.HasLease, node.IsRunFull) = (true, false);
        if (!node.IsDown && node.Driver is null)
        {
            _cluster.Restart(node);
        }
        else if (node.IsDown && _random.Next(3) == 0)
        {
            _cluster.Fence(node);
        }
    }

    private void Repair()
    {
        _killsInThousand = 0;
        _cluster.Nodes.FindAll(node => node.IsDown).ForEach(_cluster.Fence);
        _cluster.Nodes.ForEach(RepairOne);
        Pass(ticks: 25);
        _checker.Processes.ForEach(process => process.NoteSettled());
        _checker.Processes.RemoveAll(process => process.Node.IsFenced);
        if (_checker.Processes.Find(process => process.Call is { Request.Waits: false }) is { } stuck)
        {
            _checker.Violations.Add($"hang: no answer to {stuck.Call!.Request}");
        }
    }

    // Waits end as holders close their files, and those in a cycle by EDEADLK. Then no lock may be left.
    private void CloseEverything()
    {
        for (int pass = 0; pass < 20 && (pass == 0 || _checker.Processes.Exists(each => each.Possible != default)); pass++)
        {
            foreach (PosixProcess process in _checker.Processes.FindAll(process => process.Call is null))
            {
                Enumerable.Range(0, LockedBytes.Files).ToList().ForEach(inode => process.Close((ulong)inode));
            }

            Pass(ticks: pass < 5 ? 1 : 12);
            _checker.Processes.ForEach(process => process.NoteSettled());
        }

        for (ulong inode = 0; inode < LockedBytes.Files; inode++)
        {
            PlockCall whole = _cluster.Call(0, Fcntl.Write(++_lastProcess, 0, PlockRecord.EndOfFile) with { Inode = inode });
            _cluster.Pass(TimeSpan.FromSeconds(0.3));
            if (_checker.Processes.Exists(process => process.Call is not null) || whole.Result is null)
            {
                _checker.Violations.Add("hang: a wait outlasts every holder");
            }
            else if (whole.Result != PlockResult.Success)
            {
                _checker.Violations.Add("phantom: a lock outlasts every holder");
            }
        }
    }

    private void Pass(int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            _cluster.Tick();
            do
            {
                _checker.Check();
            }
            while (_cluster.TryAnything());
        }
    }

    private T Pick<T>(List<T> all) => all[_random.Next(all.Count)];
}
