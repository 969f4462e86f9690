using Cluster.Consensus;
using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Interim;

/// <summary>
/// Nodes go down and stay unfenced, while the others' members are restarted, lose their files and hear of changes late. After
/// each round of faults, whatever can be granted must still be granted after a restart. In the end everything must be free.
/// </summary>
internal sealed class InterimSimulation
{
    private const int Rounds = 3;
    private const int StepsInRound = 2500;

    private readonly InterimGroup _group = new();
    private readonly Dictionary<InterimNode, int> _lateUntil = [];
    private readonly Random _random;
    private readonly string[] _names;
    private int _step;

    private InterimSimulation(int seed, InterimMutation mutation, Func<LockSpaceOptions, LockSpaceOptions>? adjust)
    {
        _random = new Random(seed);
        _names = [.. Enumerable.Range(0, _random.Next(4, 24)).Select(each => $"r{each}")];
        LockSpaceOptions options = new()
        {
            Self = new MemberId(1),
            Policy = MasteringPolicy.DirectoryIfAllCan,
            IdleResource = TimeSpan.FromMilliseconds(seed % 2 == 0 ? 5 : 10_000),
            Moving = new MovingOptions { Period = TimeSpan.FromMilliseconds(10), PeriodsAhead = 1, LeastRate = 1 },
            LocksAtHand = 2,
            CheckHeldLocksEvery = TimeSpan.FromMilliseconds(100),
            SliceSize = seed % 3 == 0 ? 8 : 512,
        };
        options = adjust?.Invoke(options) ?? options;
        for (uint node = (uint)_random.Next(2, 6); node > 0; node--)
        {
            _group.Nodes.Add(new InterimNode(_group, new NodeId(node), options with { Weight = _random.Next(1, 3) }, mutation));
        }
    }

    private List<InterimNode> Survivors => _group.Nodes.FindAll(node => !_group.IsDown(node));

    private List<InterimNode> Running => Survivors.FindAll(node => node.IsRunning);

    public static InterimGroup Run(
        int seed,
        InterimMutation mutation = default,
        bool hasPods = false,
        Func<LockSpaceOptions, LockSpaceOptions>? adjust = null,
        bool hasSummaries = false)
    {
        InterimSimulation simulation = new(seed, mutation, adjust);
        simulation._group.HasPods = hasPods || hasSummaries;
        simulation._group.HasSummaries = hasSummaries;
        try
        {
            simulation.Run();
        }
        catch (InvalidOperationException e)
        {
            simulation._group.Violations.Add($"crash: {e}");
        }

        return simulation._group;
    }

    private void Run()
    {
        StartAll();
        for (int round = 0; round < Rounds; round++)
        {
            _group.Nodes[round % _group.Nodes.Count].IsMaintained ^= true;
            int faults = _random.Next(1, 6);
            for (int left = StepsInRound; left > 0; left--)
            {
                Step(faults);
            }

            Survivors.FindAll(node => node.IsExiting).ForEach(Kill);
            CompareAroundRestart();
            _group.Nodes.FindAll(node => _group.IsDown(node) && (round == Rounds - 1 || _random.Next(3) > 0)).ForEach(Fence);
            StartAll();
        }

        if (_group.HasSummaries)
        {
            CompareWithSummary(isSilent: false);
            CompareWithSummary(isSilent: true);
        }
        else if (_group.HasPods)
        {
            CompareWithAbsentHolders();
        }

        if (FindGrantable().Count != 2 * _names.Length * _group.Nodes.Count || _group.Nodes.Exists(node => node.File.Length > 0))
        {
            _group.Violations.Add("stuck: a resource is blocked, or a file is left, although all down nodes are fenced");
        }
    }

    private void Step(int faults)
    {
        _step++;
        _group.Now += TimeSpan.FromMilliseconds(0.1);
        InterimNode node = _group.Nodes[_random.Next(_group.Nodes.Count)];
        if (node.IsRunning)
        {
            bool renewsLease = ((_step / 150) + node.Id.Value) % 6 != 0;
            node.Step(_random, hearsChanges: _lateUntil.GetValueOrDefault(node) < _step, renewsLease);
            Act(node);
            if (node.IsExiting && !_group.IsDown(node) && _random.Next(20) == 0)
            {
                Kill(node);
            }
        }
        else if (!_group.IsDown(node) && _random.Next(_group.HasPods ? 150 : 30) == 0)
        {
            node.Start();
        }

        if (_random.Next(StepsInRound / 2) < faults)
        {
            Disturb(node);
        }

        if (faults > 0 && _random.Next(StepsInRound / 4) == 0)
        {
            TimeSpan delay = TimeSpan.FromMilliseconds(_random.Next(200));
            node.SlowLink = (_group.Nodes[_random.Next(_group.Nodes.Count)].Self.Id, _group.Now + delay);
        }
    }

    private void Act(InterimNode node)
    {
        int choice = _random.Next(40);
        var mode = (LockMode)_random.Next(6);
        InterimLock? some = node.Locks.Count > 0 ? node.Locks[_random.Next(node.Locks.Count)] : null;
        if (choice < 4 && node.Locks.Count < 8)
        {
            ulong first = (ulong)_random.Next(6);
            LockRange? range = choice == 0 ? new LockRange(first, first + 1) : null;
            node.Ask(new InterimLock(_names[_random.Next(_names.Length)], range: range), mode);
        }
        else if (choice < 8 && some is not null && (some.Held is null || !_group.IsDown(node) || _random.Next(8) == 0))
        {
            node.Release(some);
        }
        else if (choice is 8 or 9 && some is { Asked: null })
        {
            node.Ask(choice == 8 && some is { Parent: null, Range: null } ? new InterimLock("below", some) : some, mode);
        }
        else if (choice == 10 && some is { Asked: not null })
        {
            node.Cancel(some);
        }
    }

    private void Disturb(InterimNode node)
    {
        int choice = _random.Next(10);
        if (_group.IsDown(node))
        {
            if (choice < 2)
            {
                Fence(node);
            }
        }
        else if (_group.HasPods && node is { IsRunning: true, IsExiting: false }
            && _random.Next(3) > (_group.HasSummaries ? 1 : 0))
        {
            node.Declare();
        }
        else if (choice < 4 && Survivors.Count > 1)
        {
            _group.Depart(node, isDown: true);
            _lateUntil[Survivors[_random.Next(Survivors.Count)]] = _step + _random.Next(1000);
        }
        else
        {
            Survivors.FindAll(each => each.IsRunning && (each == node || choice > 7)).ForEach(Kill);
        }
    }

    private void Kill(InterimNode node)
    {
        node.Exit(testifies: _random.Next(4) == 0);
        node.File = _random.Next(8) switch
        {
            0 => [],
            1 => node.EarlierFiles[^1],
            2 => node.EarlierFiles[_random.Next(node.EarlierFiles.Count)],
            _ => node.File,
        };
        if (_random.Next(3) == 0)
        {
            node.Locks.Clear(); // Its users have exited too, so the others may go on before it is back.
        }

        _group.Depart(node, isDown: false);
    }

    private void Fence(InterimNode node)
    {
        node.Exit();
        node.Locks.Clear();
        node.File = [];
        _group.Fence(node);
    }

    private void CompareAroundRestart()
    {
        StartAll();

        // An unused tree is given back to its directory member. If that is down, the tree is blocked without any restart.
        Survivors.ForEach(node => node.ReleaseAll());
        Settle();
        HashSet<string> before = FindGrantable();
        List<InterimNode> restarted = Survivors.FindAll(_ => _random.Next(3) > 0);
        restarted.ForEach(node => node.Exit());
        restarted.ForEach(node => _group.Depart(node, isDown: false));
        StartAll();
        _group.Violations.AddRange(before.Except(FindGrantable()).Select(DescribeBlocked));
        if (before.Count > 0 && restarted.Count > 0 && _group.Nodes.Exists(_group.IsDown))
        {
            _group.Seen.Add(restarted.Count == Survivors.Count ? "restart of all survivors" : "restart of some survivors");
        }
    }

    // Members exit one after another in the midst of their work. Exactly what conflicts with their users' locks must wait.
    private void CompareWithAbsentHolders()
    {
        for (int left = StepsInRound / 4; left > 0; left--)
        {
            Step(faults: 0);
        }

        List<InterimNode> absent = _group.Nodes[.._random.Next(1, _group.Nodes.Count)];
        foreach (InterimNode node in absent)
        {
            node.Step(_random); // With a lease, its users learn of all that it was granted.
            node.Declare();
            Settle();
            node.Exit();
            _group.Depart(node, isDown: false);
            Settle();
        }

        RequireOnlyHeldBlocked(absent);
        StartAll();
    }

    // A member is killed, or falls silent in maintenance. Another node fails with it, and so gives no testimony.
    private void CompareWithSummary(bool isSilent)
    {
        InterimNode absent = _group.Nodes[0];
        absent.IsMaintained = isSilent;
        for (int left = StepsInRound / 4; left > 0; left--)
        {
            Step(faults: 0);
        }

        // A published summary drops a released name within two seconds.
        for (int left = 4; left > 0; left--)
        {
            _group.Now += TimeSpan.FromSeconds(1);
            Settle();
        }

        if (!isSilent)
        {
            absent.Locks.FindAll(each => each.Held is null).ForEach(absent.Release);
            Settle();
            absent.Exit();
        }

        _group.Depart(absent, isDown: isSilent);
        if (_group.Nodes.Count > 2)
        {
            _group.Depart(_group.Nodes[1], isDown: true);
            Fence(_group.Nodes[1]);
        }

        Settle();
        RequireOnlyHeldBlocked([absent]);
        _group.Nodes.FindAll(_group.IsDown).ForEach(Fence);
        StartAll();
    }

    private void RequireOnlyHeldBlocked(List<InterimNode> absent)
    {
        HashSet<string> granted = FindGrantable();
        foreach (string name in _names)
        {
            bool isHeld = absent.Exists(node => node.Locks.Exists(each => each.Name == name));
            if (!isHeld && !granted.Contains($"{name} in {LockMode.EX} on {_group.Nodes[^1].Self.NodeName}"))
            {
                _group.Violations.Add($"L6: {name} is blocked, but no absent node holds it");
            }
        }
    }

    private string DescribeBlocked(string probe)
    {
        ResourceName root = ResourceName.Create(probe.Split(' ')[0]);
        IEnumerable<string> known = TestimonyCodec.Decode(Survivors[0].File).Select(given =>
            $"{given.Witness} in {given.Generation} about [{string.Join(' ', given.Subjects)}]"
            + $" serves [{string.Join(' ', given.Served)}], is master: {given.Mastered.Contains(root)},"
            + $" refers to [{string.Join(' ', given.Referrals.Where(each => each.Root == root).Select(each => each.Member))}],"
            + $" lists [{string.Join(' ', given.Locks.Where(held => held.Resource == root).Select(held => held.Granted))}]");
        return $"L6: a restart has blocked {probe}\n  {string.Join("\n  ", known)}";
    }

    private HashSet<string> FindGrantable()
    {
        HashSet<string> granted = [];
        Running.ForEach(node => node.ReleaseAll());
        foreach (InterimNode node in Running)
        {
            foreach (LockMode mode in (LockMode[])[LockMode.CR, LockMode.EX])
            {
                Array.ForEach(_names, name => node.Ask(new InterimLock(name), mode));
                Settle();
                granted.UnionWith(node.Locks.Where(each => each.Held is not null)
                    .Select(each => $"{each.Name} in {mode} on {node.Self.NodeName}"));
                node.ReleaseAll();
            }
        }

        return granted;
    }

    private void StartAll()
    {
        Survivors.FindAll(node => !node.IsRunning).ForEach(node => node.Start());
        Settle();
    }

    // Long enough for a move to be given up, and for refused requests to be repeated.
    private void Settle()
    {
        List<InterimNode> running = Running;
        _group.Nodes.ForEach(node => node.SlowLink = default);
        for (int period = 0; period < 8; period++)
        {
            do
            {
                running.ForEach(node => node.Step(_random));
            }
            while (running.Exists(node => node.HasInput));

            _group.Now += TimeSpan.FromMilliseconds(50);
        }

        Audit(running);
    }

    // A run goes on after a failed audit, so that a mutant shows what it does to users too.
    private void Audit(List<InterimNode> running)
    {
        try
        {
            if (LockSpaceAudit.TryCheck(running.ConvertAll(node => node.Core)))
            {
                _group.Seen.Add(running.Count < _group.Nodes.Count ? "audit beside an absent node" : "audit");
            }
        }
        catch (Violation broken)
        {
            _group.Violations.Add(broken.Message);
        }
    }
}
