using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>
/// Three nodes whose lockds are killed and started again, also all at once and during a replay, under users that are slow,
/// give up, die, and replay what they have released. Then the faults end, and every resource must be free.
/// </summary>
internal sealed class ReplaySimulation
{
    private const int Nodes = 3;
    private const int StepsWithFaults = 6000;
    private const int MaxStepsToFinish = 20_000;
    private const int StepsBetweenAudits = 10;

    private readonly Random _random;
    private readonly ReplayGroup _group;
    private readonly List<ReplayUser> _users = [];
    private readonly Dictionary<ReplayUser, int> _pausedUntil = [];
    private int _step;
    private string? _failedAudit;

    private ReplaySimulation(
        int seed, ReplayMutation mutation, ReplayFault fault, Func<LockSpaceOptions, LockSpaceOptions>? adjust)
    {
        _random = new Random(seed);
        LockSpaceOptions options = new()
        {
            Self = new Membership.MemberId(1),
            Policy = seed % 3 == 0 ? MasteringPolicy.LowestSlot : MasteringPolicy.Directory,
            SliceSize = seed % 4 == 0 ? 3 : 512,
            Moving = new MovingOptions { Period = TimeSpan.FromMilliseconds(10), PeriodsAhead = 1, LeastRate = 1 },
            CheckHeldLocksEvery = TimeSpan.FromMilliseconds(20),
        };
        _group = new ReplayGroup(adjust?.Invoke(options) ?? options, mutation, fault, new ReplayChecker());
        _users.AddRange(Enumerable.Range(0, 2 * Nodes).Select(each => new ReplayUser(_group, each % Nodes)));
    }

    private ReplayChecker Checker => _group.Checker;

    public static ReplayChecker Run(
        int seed,
        ReplayMutation mutation = default,
        ReplayFault fault = default,
        Func<LockSpaceOptions, LockSpaceOptions>? adjust = null)
    {
        ReplaySimulation simulation = new(seed, mutation, fault, adjust);
        try
        {
            simulation.Run();
        }
        catch (InvalidOperationException e)
        {
            simulation.Checker.Violations.Add($"crash: {e.Message}");
        }

        if (simulation._failedAudit is { } audit)
        {
            simulation.Checker.Violations.Add(audit);
        }

        return simulation.Checker;
    }

    private void Run()
    {
        while (_step < StepsWithFaults && Checker.Violations.Count == 0)
        {
            Step();
            ReplayUser user = _users[_random.Next(_users.Count)];
            if (!user.IsOver && _random.Next(10) == 0)
            {
                user.Act(_random);
            }

            Disturb(user);
            Audit();
        }

        _users.FindAll(each => !each.IsOver).ForEach(each => each.GiveUp());
        ReplayUser last = new(_group, 0);
        _users.Add(last);
        Array.ForEach(["r0", "r1", "v0", "v1"], resource => last.Take(resource, LockMode.EX));
        for (int left = MaxStepsToFinish; last.IsWaiting && Checker.Violations.Count == 0; left--)
        {
            Step();
            if (left == 0)
            {
                Checker.Violations.Add("stuck: a resource is not free after all users have gone");
            }
        }
    }

    private void Step()
    {
        _step++;
        _group.Now += TimeSpan.FromMilliseconds(0.2);
        ReplayUser user = _users[_random.Next(_users.Count)];
        if (_pausedUntil.GetValueOrDefault(user) < _step)
        {
            user.Step(_random);
        }

        int node = _random.Next(Nodes);
        if (_group.RunningOn(node) is { } running)
        {
            running.Step(_random);
        }
        else if (_random.Next(6) == 0)
        {
            _group.Join(node);
        }

        if (_random.Next(20) == 0 && _group.Members.Find(each => !each.IsRunning) is { } ended)
        {
            _group.Depart(ended);
        }
    }

    // A run goes on after a failed audit, so that a mutant shows what it does to users too.
    private void Audit()
    {
        try
        {
            if (_step % StepsBetweenAudits == 0 && _failedAudit is null
                && LockSpaceAudit.TryCheck([.. _group.Members.Where(each => each.IsRunning).Select(each => each.Core)]))
            {
                Checker.Count("audit");
            }
        }
        catch (Violation broken)
        {
            _failedAudit = broken.Message;
        }
    }

    private void Disturb(ReplayUser user)
    {
        if (_random.Next(1000) == 0 && _group.RunningOn(user.Node) is { } to && _group.RunningOn(_random.Next(Nodes)) is { } from)
        {
            to.SlowLink = (from.Self.Id, _group.Now + TimeSpan.FromMilliseconds(_random.Next(200)));
        }

        int chance = _random.Next(4000);
        ReplayLockd? its = _group.RunningOn(user.Node);
        if (chance < 1)
        {
            Checker.Count("restart of all");
            _group.Members.ForEach(each => each.IsRunning = false);
        }
        else if (its is not null && chance < (its.Core.LastCompleted.Value == 0 ? 14 : 8))
        {
            its.IsRunning = false;
        }
        else if (user is { IsOver: false, IsAway: true, HoldsAny: true } && chance > 3850)
        {
            DisturbInWindow(user, chance % 4);
        }
    }

    private void DisturbInWindow(ReplayUser user, int how)
    {
        Checker.Count(how switch { 0 => "death in the window", 1 => "window passed", _ => "late client" });
        if (how > 1)
        {
            _pausedUntil[user] = _step + _random.Next(300);
            return;
        }

        (how == 0 ? user.Die : (Action)user.GiveUp)();
        _users.Add(new ReplayUser(_group, user.Node));
    }
}
