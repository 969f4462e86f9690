using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A leader of three whose cluster has fence devices in its state.</summary>
internal sealed class ReplicatedFencing
{
    public static readonly AttemptOutcome Off = new(true, Evidence.ObservedOff, "", "", "bmc", TimeSpan.Zero);
    public static readonly AttemptOutcome Unreachable = new(false, Evidence.None, "unreachable", "", "bmc", TimeSpan.Zero);
    private readonly SortedDictionary<uint, Incarnation> _lives = [];

    public ReplicatedFencing(FencingSettings? settings = null, RestartMutations work = default)
    {
        Driver = DetectorTests.ThreeUp(out Incarnation two, out Incarnation three, work);
        _lives[2] = two;
        _lives[3] = three;
        Run(0.3);
        Assert.Equal(FeatureLevels.Understood, State.FeatureLevel);
        if (settings is not null)
        {
            Change(settings);
        }
    }

    public NodeDriver Driver { get; }

    public ClusterState State => Driver.Node.State;

    public FenceOperation Operation => State.Operations.Last();

    public FenceAttempt Last => Operation.Attempts[^1];

    public void Change(FencingSettings settings)
    {
        ulong former = State.Settings.Version;
        Driver.Commit(new Command
        {
            SettingsChange = new SettingsChange
            {
                BasedOn = former,
                Who = "ann",
                Settings = new Settings { Timing = new TimingSettings { StartupGraceMs = 1 }, Fencing = settings },
            },
        });
        Assert.NotEqual(former, State.Settings.Version);
    }

    public void Put(FenceDeviceConfig device) => Driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });

    public void Arrange(params TopologyLevel[] levels)
    {
        TopologyConfigure configure = new() { Who = "ann" };
        configure.Levels.AddRange(levels);
        Driver.Commit(new Command { TopologyConfigure = configure });
    }

    public void Report(uint reporter, string device, PathVerdict verdict = PathVerdict.PathSound)
    {
        PathReport report = new() { Node = reporter, Incarnation = State.FindNode(new NodeId(reporter))!.Incarnation.Value };
        report.Paths.Add(new PathState { Device = device, DeviceVersion = State.Topology.FindDevice(device)!.Version, Target = "n3", Verdict = verdict });
        Driver.Commit(new Command { PathReport = report });
    }

    public void Down(uint node, FenceKind kind = FenceKind.Off)
    {
        Driver.Log.Silent.Add(new NodeId(node));
        Driver.Commit(new Command { NodeDown = new NodeDown { Node = node, Incarnation = _lives[node].Value, Reason = "silent", FenceKind = kind } });
    }

    /// <summary>The node boots and joins, if it may. If its former incarnation is still up, that one's lease ends first.</summary>
    public void Rejoin(uint node, ulong nonce)
    {
        Driver.Commit(new Command
        {
            NodeJoin = new NodeJoin { Node = node, Name = $"n{node}", Nonce = nonce, BootId = $"boot {nonce}", FeatureLevel = FeatureLevels.Understood },
        });
        if (State.FindNode(new NodeId(node))!.Successor is not null)
        {
            Down(node);
        }

        _lives[node] = State.FindNode(new NodeId(node))!.Incarnation;
        Driver.Log.Silent.Remove(new NodeId(node));
    }

    public void Finish(AttemptOutcome outcome, bool wasOff = false)
    {
        Driver.Commit(new Command
        {
            FenceAttemptEnd = new FenceAttemptEnd
            {
                Operation = Operation.Id.Value,
                Attempt = Last.Number,
                Succeeded = outcome.Succeeded,
                Evidence = outcome.Evidence,
                Failure = outcome.Failure,
                TookMs = (long)outcome.Took.TotalMilliseconds,
                WasOff = wasOff,
            },
        });
    }

    /// <summary>Lets time pass; whoever is up is heard.</summary>
    public void Run(double seconds) => Driver.Run(TimeSpan.FromSeconds(seconds), () =>
    {
        foreach (uint node in _lives.Keys)
        {
            if (Driver.StateOf(node) == NodeLifeState.Up)
            {
                DetectorTests.KeepAlive(Driver, node);
            }
        }
    });

    public IEnumerable<string> Told(ClusterEvent.KindOneofCase kind) => Driver.Events.Where(each => each.KindCase == kind).Select(each => each.ToString());
}
