using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;

namespace Cluster.Locks.Ranges.Tests;

/// <summary>Makes the same random calls on a lock table and a <see cref="RangeModel"/>, and compares the results.</summary>
internal sealed class RangeWalk(int seed, RangeMutations mutations)
{
    private static readonly ResourceName File = ResourceName.Create("file");
    private static readonly LockMode[] Modes = [.. Enum.GetValues<LockMode>(), LockMode.PR, LockMode.EX];
    private static readonly LockFlags[] Flags = [LockFlags.NoQueue, LockFlags.NoOrder, 0, 0, 0, 0];

    private readonly Random _random = new(seed);
    private readonly RangeModel _model = new();
    private LockTable _table = new(new LockTableOptions { RangeMutations = mutations });
    private ulong _number;

    /// <exception cref="Violation">They differ.</exception>
    public void Run(int steps)
    {
        for (int step = 0; step < steps; step++)
        {
            Act();
            Compare("completions", _model.Completions, _table.Completions.Select(each => (each.Id, each.Status, each.Mode)));
            Compare("notices", _model.Notices.OrderBy(each => each.Id), _table.Notices.OrderBy(each => each.Id));
            Compare(
                "ranges",
                _model.Locks.Select(each => each.Range),
                _model.Locks.Select(each => _table.RangeOf(each.Id)?.Range ?? LockRange.Whole));
            Compare("count", [_model.Locks.Count], [_table.LockCount]);
            _model.Completions.Clear();
            _model.Notices.Clear();
            _table.Completions.Clear();
            _table.Notices.Clear();
        }
    }

    private void Act()
    {
        LockMode mode = Modes[_random.Next(Modes.Length)];
        LockFlags flags = Flags[_random.Next(Flags.Length)];
        int at = _random.Next(2 + (seed % 20));
        if (_random.Next(50) == 0)
        {
            Migrate();
        }
        else if (_random.Next(10) == 0)
        {
            Test(mode);
        }
        else if (at >= _model.Locks.Count || _random.Next(4) == 0)
        {
            RangeModel.Entry added = NewLock(_random.Next(8) == 0 ? null : RandomRange());
            _model.Ask(added, mode, flags);
            _table.Request(File, added.Id, mode, flags, added.Operation, range: added.Terms);
        }
        else
        {
            Use(_model.Locks[at], mode, flags);
        }
    }

    private void Use(RangeModel.Entry used, LockMode mode, LockFlags flags)
    {
        if (_random.Next(5) < 3)
        {
            _model.Unlock(used);
            _table.Unlock(used.Id, LockFlags.ForceUnlock);
        }
        else if (used.Wants is not null)
        {
            _model.End(used, LockStatus.Canceled);
            _table.Cancel(used.Id, used.Operation);
        }
        else
        {
            _model.Ask(used, mode, flags);
            _table.Convert(used.Id, mode, flags, ++used.Operation);
        }
    }

    private void Test(LockMode mode)
    {
        RangeModel.Entry asker = NewLock(RandomRange() with { Tests = mode, Grows = false });
        _table.Request(File, asker.Id, LockMode.NL, LockFlags.None, 1, range: asker.Terms);
        LockConflict? found = _table.RangeOf(asker.Id)!.Conflict;
        _table.Unlock(asker.Id);
        _model.Completions.Add((asker.Id, LockStatus.Granted, LockMode.NL));
        LockConflict[] possible =
        [
            .. _model.InWayOf(asker, mode).Select(each =>
                new LockConflict(each.Holds!.Value, each.Range, each.Id.Owner, default, each.Terms?.Process ?? 0)),
        ];
        Compare("test", [true], [found is null ? possible.Length == 0 : possible.Contains(found)]);
    }

    private void Migrate()
    {
        List<LockRecord> records = [];
        _table.TryCopyTree(File, int.MaxValue, records);
        _table = new LockTable(new LockTableOptions { RangeMutations = mutations });
        records.ForEach(record => _table.Restore(record));
    }

    private RangeModel.Entry NewLock(RangeTerms? terms) => new(new LockId(new MemberId(1 + (++_number % 2)), _number), terms);

    private RangeTerms RandomRange()
    {
        ulong first = (ulong)_random.Next((int)RangeModel.MaxPosition - 6);
        ulong last = _random.Next(12) == 0 ? ulong.MaxValue : first + (ulong)_random.Next(6);
        int kind = _random.Next(6);
        return new RangeTerms(new LockRange(first, last)) { Grows = kind == 0, Family = kind == 1 ? 1UL : 0, Process = kind };
    }

    private void Compare<T>(string what, IEnumerable<T> expected, IEnumerable<T> actual)
    {
        if (!expected.SequenceEqual(actual))
        {
            throw new Violation($"{what}, seed {seed}: expected {string.Join(", ", expected)}; got {string.Join(", ", actual)}");
        }
    }
}
