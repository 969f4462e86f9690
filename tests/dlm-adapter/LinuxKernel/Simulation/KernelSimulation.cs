using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.LinuxKernel.Tests.Simulation;

/// <summary>
/// Machines mount and unmount three lock spaces under a seeded scheduler, while they crash, are cut off and fenced, and their
/// controllers die between any two writes. Their kernels are old, new or both, and file systems withdraw. Then the faults end,
/// and everything must come to work.
/// </summary>
internal sealed class KernelSimulation
{
    private const int StepsWithFaults = 4000;
    private const int StepsToSettle = 50_000;

    private readonly KernelChecker _checker = new();
    private readonly ControllerMutation _mutation;
    private readonly double _shareOfNewKernels;
    private readonly ModelMachine[] _machines;
    private readonly GroupModel[] _groups;
    private readonly Dictionary<ModelSpace, MonotonicTime> _waitingSince = [];
    private SplitMix64 _random;
    private MonotonicTime _now;
    private MonotonicTime _fencingWorksAt;
    private ulong _index;

    private KernelSimulation(int seed, ControllerMutation mutation)
    {
        _random = new SplitMix64((ulong)seed);
        _mutation = mutation;
        _shareOfNewKernels = (seed % 4) switch { 0 => 0, 1 => 1, _ => 0.5 };
        _machines = [.. Enumerable.Range(1, 2 + (seed % 3)).Select(node => Boot((uint)node))];
        _groups = [.. "abc".Select(name => new GroupModel(name.ToString(), () => ++_index))];
    }

    public static KernelChecker Run(int seed, ControllerMutation mutation = default)
    {
        KernelSimulation world = new(seed, mutation);
        double faultRate = 0.004 * (1 + (seed % 5));
        for (int step = 0; step < StepsWithFaults && world._checker.Violations.Count == 0; step++)
        {
            world.Step(faultRate);
        }

        if (world._checker.Violations.Count == 0)
        {
            world.Settle();
        }

        return world._checker;
    }

    private void Step(double faultRate)
    {
        ModelMachine machine = Any(_machines);
        if (_random.Chance(faultRate))
        {
            Harm(machine);
        }
        else if (_random.Chance(0.04))
        {
            Repair(machine);
        }
        else if (machine.Kernel.IsOn && _random.Chance(0.06))
        {
            Action<string> use = _random.Chance(0.75) ? machine.Kernel.Mount
                : _random.Chance(0.7) ? machine.Kernel.Unmount
                : machine.Kernel.Withdraw;
            use(Any(_groups).Name);
        }
        else
        {
            Work(machine);
        }
    }

    private void Work(ModelMachine machine)
    {
        if (!machine.Kernel.IsOn)
        {
            _now += TimeSpan.FromMilliseconds(10);
            return;
        }

        Space? releasing = machine.Spaces.FirstOrDefault(space => space is { Use: KernelUse.Releasing, Starts: > 0 });
        switch (_random.Below(8))
        {
            case 0:
                machine.Kernel.Work();
                break;
            case 1 when machine.Kernel.Events.TryDequeue(out Input? uevent):
                machine.Step(_now, uevent);
                break;
            case 2 or 3 when !machine.IsDown && machine.Requests.TryDequeue(out Effect? request):
                Commit(machine, request);
                break;
            case 4:
                _now += _random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(200));
                machine.Step(_now, null);
                CheckDeadline(machine);
                break;
            case > 4 when machine.Inboxes.Values.Where(inbox => inbox.Count > 0).ToArray() is [_, ..] inboxes:
                machine.Step(_now, Any(inboxes).Dequeue());
                break;
        }

        if (machine.Question is { } question && question.IsMetBy(GroupOf(question.Space).Snapshot))
        {
            machine.Step(_now, new Input.PeersStopped(question.Space));
        }

        if (releasing is { Use: KernelUse.Released } && _now < releasing.AnswerBy)
        {
            CheckRelease(releasing);
        }
    }

    private void CheckRelease(Space released)
    {
        if (GroupOf(released.Name).Snapshot.Phase == GroupPhase.Stopped)
        {
            return;
        }

        _checker.Note("release before its deadline");
        foreach (ModelMachine other in _machines)
        {
            bool isInUse = other.Spaces.Any(
                space => space.IsRunning && space.Nodes.Values.Any(peer => peer.Member == released.Member.Value));
            _checker.Check(!isInUse, $"release: n{other.Node} still runs {released.Name} with member {released.Member}");
        }
    }

    private void Commit(ModelMachine machine, Effect request)
    {
        switch (request)
        {
            case Effect.Join join:
                GroupOf(join.Space).Join(machine, adopts: false, machine.InboxOf(join.Space));
                break;
            case Effect.Adopt adopt:
                GroupOf(adopt.Space).Join(machine, adopts: true, machine.InboxOf(adopt.Space));
                _checker.Note(adopt.IsInUse ? "adoption" : "adoption to leave");
                break;
            case Effect.Acknowledge acknowledge:
                GroupOf(acknowledge.Space).Acknowledge(machine.Node, acknowledge.Generation);
                break;
            case Effect.Leave leave:
                GroupOf(leave.Space).Leave(machine.Node, leave.LeaveValue);
                machine.InboxOf(leave.Space).Enqueue(new Input.Left(leave.Space));
                break;
        }
    }

    private void Harm(ModelMachine machine)
    {
        switch (_random.Below(10))
        {
            case 0:
                machine.Kernel.IsOn = false;
                _fencingWorksAt = _random.Chance(0.3) ? _now + TimeSpan.FromSeconds(35) : _fencingWorksAt;
                break;
            case 1:
                // Its kernel goes on until it is fenced. Half of these nodes learn that they are out.
                Array.ForEach(_random.Chance(0.5) ? _groups : [], group => group.Detach(machine.Node));
                DeclareDown(machine);
                break;
            case 2 or 3:
                machine.KillController();
                break;
            case 4 or 5:
                machine.DiesAfter = (int)_random.Below(12);
                break;
            case 6:
                // The kernel's event is sent, but never read.
                Action<string> release = _random.Chance(0.7) ? machine.Kernel.Unmount : machine.Kernel.Withdraw;
                release(Any(_groups).Name);
                machine.KillController();
                break;
            case 7:
                Any(_groups).Detach(machine.Node);
                break;
            case 8:
                (machine.IsDraining, machine.Kernel.IsFiltered) = (_random.Chance(0.5), _random.Chance(0.7));
                break;
            case 9 when !machine.IsDown && _groups.All(group => group.MemberOn(machine.Node) is null):
                machine.Incarnation = new Incarnation(++_index); // clusterd was stopped and started.
                break;
        }
    }

    /// <summary>One step of what the cluster, the service manager or an operator does for a machine.</summary>
    private void Repair(ModelMachine machine)
    {
        if (!machine.Kernel.IsOn && !machine.IsDown)
        {
            DeclareDown(machine);
        }
        else if (machine.IsDown && _now >= _fencingWorksAt && _random.Chance(0.3))
        {
            DepartureCause cause = machine.Kernel.IsOn ? DepartureCause.Fenced : DepartureCause.Rebooted;
            machine.Kernel.IsOn = false;
            Array.ForEach(_groups, group => group.ProveStopped(machine.Node, cause));
            _machines[machine.Node - 1] = Boot(machine.Node);
        }
        else if (machine.Kernel.IsOn && !machine.HasController)
        {
            machine.Kernel.HidesStacks = _random.Chance(0.3);
            machine.StartController(_now);
        }
        else if (machine.Spaces.Select(space => space.HeldFor).OfType<Peer>().FirstOrDefault() is { } withdrawn
            && _machines[withdrawn.Node - 1].Incarnation.Value == withdrawn.Incarnation && _random.Chance(0.2))
        {
            DeclareDown(_machines[withdrawn.Node - 1]); // As the log asks the operator to.
        }
        else if (_random.Chance(0.1))
        {
            (machine.IsDraining, machine.Kernel.IsFiltered) = (false, false);
        }
    }

    private void DeclareDown(ModelMachine machine)
    {
        machine.IsDown = true;
        Array.ForEach(_groups, group => group.Down(machine.Node));
    }

    private void CheckDeadline(ModelMachine machine)
    {
        if (machine.HasController && machine.Kernel.Events.Count == 0 && machine.Kernel.HasWaitingCaller)
        {
            ModelSpace space = machine.Kernel.Busy!;
            _waitingSince.TryAdd(space, _now);
            TimeSpan waited = _now - MonotonicTime.Max(_waitingSince[space], machine.ControlledSince);
            _checker.Check(waited <= ModelMachine.JoinTimeout + KernelEvents.ReachTimeout, $"hang: {space} waits for {waited}");
        }
        else
        {
            machine.Kernel.Spaces.ForEach(space => _waitingSince.Remove(space));
        }
    }

    // No machine is fenced here unless a fault has taken it down or a withdraw asks for it: restarts alone must be enough.
    private void Settle()
    {
        foreach (ModelMachine machine in _machines)
        {
            (machine.IsDraining, machine.Kernel.IsFiltered, machine.DiesAfter) = (false, false, null);
        }

        Action<KernelModel, string>[] phases = [(kernel, name) => kernel.Mount(name), (kernel, name) => kernel.Unmount(name)];
        for (int phase = 0; phase < phases.Length && _checker.Violations.Count == 0; phase++)
        {
            int step = 0;
            for (; step < StepsToSettle && _checker.Violations.Count == 0 && !IsSettled(isMounted: phase == 0); step++)
            {
                ModelMachine machine = Any(_machines);
                if (step % 10 == 0)
                {
                    Repair(machine);
                    phases[phase](machine.Kernel, Any(_groups).Name);
                }

                Work(machine);
            }

            _checker.Check(step < StepsToSettle, $"L2: phase {phase} does not end: {string.Join<ModelMachine>("; ", _machines)}");
        }
    }

    private bool IsSettled(bool isMounted) => _machines.All(machine =>
        machine is { Kernel.IsOn: true, IsDown: false } && (isMounted ? HasAllRunning(machine) : HasNothing(machine)));

    private bool HasAllRunning(ModelMachine machine) => _groups.All(group =>
        machine.Kernel.Find(group.Name) is { IsInUse: true, Locking: Locking.Running } space
        && space.Members.Count == _machines.Length
        && group.MemberOn(machine.Node) is not null);

    private bool HasNothing(ModelMachine machine) =>
        machine.Kernel.Spaces.Count == 0 && !machine.Spaces.Any() && _groups.All(group => group.MemberOn(machine.Node) is null);

    private ModelMachine Boot(uint node) => new(node, _checker, _mutation)
    {
        Incarnation = new Incarnation(++_index),
        Kernel = { HasReleaseRecover = _random.Chance(_shareOfNewKernels) },
    };

    private GroupModel GroupOf(string space) => _groups.Single(group => group.Name == space);

    private T Any<T>(T[] choices) => choices[_random.Below((ulong)choices.Length)];
}
