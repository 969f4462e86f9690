using System.Reflection;
using System.Runtime.InteropServices;
using Cluster.Locks.Hosting;
using Cluster.Tests.Search;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>
/// Lets the explorer search <see cref="RestartWorld"/>s. The real cores can't be copied, so a state is the list of its choices,
/// and is played again from the start for each of its steps but the first.
/// </summary>
internal sealed class RestartModel : IModel<RestartModel.State, int>
{
    private readonly List<RestartStep> _steps = [];
    private readonly Dictionary<ulong, (GrantRecord Read, object Contents)> _records = [];
    private readonly Fingerprint _fingerprint;
    private readonly Fingerprint _ofRecords = new(IsIgnored, static each => each);
    private readonly RestartBounds _bounds;
    private readonly RestartMutant _mutant;

    public RestartModel(RestartBounds bounds, RestartMutant mutant)
    {
        (_bounds, _mutant) = (bounds, mutant);
        _fingerprint = new(IsIgnored, each => each is SearchedRecord file ? Read(file).Contents : each);
    }

    public State Start => new(null, 0) { World = new RestartWorld(_bounds, _mutant) };

    /// <summary>How many states have been judged as settled.</summary>
    public long Settled { get; private set; }

    public void ListSteps(in State state, List<int> into) => into.AddRange(Enumerable.Range(0, StepsOf(state.World!).Count));

    public State Take(in State state, int step)
    {
        RestartWorld world = state.World ?? Replay(state);
        state.World = null;
        RestartStep taken = StepsOf(world)[step];
        bool isLastPoll = IsPoll(taken) && OwesOnlyPolls(world);
        world.Take(taken);
        if (isLastPoll && OwesOnlyPolls(world))
        {
            CheckSettled(world);
        }

        return new State(state, step) { World = world };
    }

    public void Check(in State state)
    {
        RestartWorld world = state.World!;
        RestartAudit.CheckAlways(world, world.Grants is { } file ? Read(file).Read : null);
        if (!StepsOf(world).Exists(step => step.IsOwed))
        {
            CheckSettled(world);
        }
    }

    public ulong Hash(in State state) => (ulong)_fingerprint.Of(state.World!);

    public string Describe(in State state, int step)
    {
        RestartStep taken = StepsOf(Replay(state))[step];
        return taken.Subject switch
        {
            null => taken.Name,
            SuccessionEffect.Call { Name: var name } call =>
                $"{taken.Name} {call.Kind} of {(name.IsGuard ? "the guard" : "the client")} for {name.Member}"
                + (name.Process.Origin.Value != 0 ? $" with origin {name.Process.Origin}" : ""),
            SuccessionEffect.WriteRecord { Record: var record } =>
                $"{taken.Name} a member record with {record.Orphans.Length} orphans and {record.Guards.Length} guards",
            var other => $"{taken.Name} {other}",
        };
    }

    // Where an entry lies in the record, and its serial number. What a successor would read counts in place of the bytes.
    private static bool IsIgnored(FieldInfo field) =>
        field.Name is "<Slot>k__BackingField" or "_blocks" or "_stamp"
        || (field.DeclaringType == typeof(RecordedSession) && field.Name is "<id>P" or "<Locks>k__BackingField")
        || field.FieldType == typeof(RestartMutant);

    private static bool IsPoll(RestartStep step) => step.Subject is SuccessionEffect.Wait { Pause: SuccessionPause.Poll };

    private bool OwesOnlyPolls(RestartWorld world) => StepsOf(world).TrueForAll(step => !step.IsOwed || IsPoll(step));

    private void CheckSettled(RestartWorld world)
    {
        Settled++;
        RestartAudit.CheckSettled(world);
    }

    private List<RestartStep> StepsOf(RestartWorld world)
    {
        _steps.Clear();
        world.ListSteps(_steps);
        return _steps;
    }

    private RestartWorld Replay(State state)
    {
        if (state.Before is null)
        {
            return Start.World!;
        }

        RestartWorld world = Replay(state.Before);
        world.Take(StepsOf(world)[state.Step]);
        return world;
    }

    private (GrantRecord Read, object Contents) Read(SearchedRecord file)
    {
        ulong hash = 0;
        foreach (ulong word in MemoryMarshal.Cast<byte, ulong>(file.Bytes))
        {
            hash = Fingerprint.Mix(hash, word);
        }

        if (!_records.TryGetValue(hash, out (GrantRecord, object) known))
        {
            GrantRecord read = file.Peek();
            _records[hash] = known = (read, (read.Member, read.IsEmpty, (ulong)_ofRecords.Of(read)));
        }

        return known;
    }

    /// <summary>The state after one step. It has its world until the next step takes that.</summary>
    internal sealed class State(State? before, int step)
    {
        public State? Before => before;

        public int Step => step;

        public RestartWorld? World { get; set; }
    }
}
