namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>Members 1 to 3 use one resource, second by second, under measured loads. Member 1 masters it first.</summary>
internal sealed class LoadedSpace
{
    private static readonly ResourceName Resource = ResourceName.Create("r");

    private readonly LockSpaceDriver _space = new(MasteringPolicy.Directory);
    private int _second;

    public LoadedSpace(LoadOptions load, Abilities ofThird = Abilities.All)
    {
        _space.Options = _space.Options with { Moving = new MovingOptions { LeastRate = 1, Load = load } };
        _space.Add(1, 0);
        _space.Add(2, 1);
        _space.Options = _space.Options with { Abilities = ofThird };
        _space.Add(3, 2);
        _space.Started().Request(1, Resource.Text, LockMode.NL);
        _space.DeliverAll();
    }

    public ulong Master => _space.Members.Single(member => _space[member].LocksOn(Resource).Count > 0);

    /// <summary>The seconds in which the resource has moved.</summary>
    public List<int> Moves { get; } = [];

    /// <param name="seconds">For how long.</param>
    /// <param name="uses">How many locks each member takes a second.</param>
    /// <param name="load">A member's load in percent; asked once a second.</param>
    public void Run(int seconds, int[] uses, Func<ulong, int> load)
    {
        for (int end = _second + seconds; _second < end; _second++)
        {
            ulong before = Master;
            foreach (ulong member in _space.Members)
            {
                _space.Do(member, core => core.SetLoad(load(member), _space.Now));
                for (int use = 0; use < uses[member - 1]; use++)
                {
                    _space.Unlock(Lock(member));
                }
            }

            _space.DeliverAll();
            _space.Tick(TimeSpan.FromSeconds(1));
            _space.DeliverAll();
            _space.TryAudit();
            _space.Forget();
            if (Master != before)
            {
                Moves.Add(_second);
            }
        }
    }

    private LockId Lock(ulong member)
    {
        LockId id = _space.Request(member, Resource.Text, LockMode.CR);
        _space.DeliverAll();
        if (!_space.IsGranted(id))
        {
            _space.Tick(_space.Options.AcknowledgeAfter); // it went to the former master, and is repeated
            _space.DeliverAll();
        }

        return _space.IsGranted(id) ? id : throw new Violation($"liveness: {id} is not granted in second {_second}");
    }
}
