using Cluster.Api.Supervision;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Planning.Tests;

/// <summary>A simulated machine. Its resources, and an action under way, outlive its supervisor but not its power.</summary>
internal sealed class ServiceMachine(uint id)
{
    public uint Id => id;

    public string Name => $"n{id}";

    public bool IsOn { get; set; }

    public int Boot { get; private set; }

    public ulong Incarnation { get; set; }

    /// <summary>By resource: the address, then the daemon.</summary>
    public bool[] Runs { get; } = new bool[2];

    public bool RunsAny => Runs[0] || Runs[1] || Hidden[0] || Hidden[1];

    /// <summary>The names of further resources that run, also of other services. No fault of the machine strikes them.</summary>
    public HashSet<string> Extras { get; } = [];

    /// <summary>Since when an administrator has had a copy here; null once it ends or the cluster starts on it.</summary>
    public long? ByHandSince { get => RunsAny ? field : null; set; }

    /// <summary>Since when an administrator has run the exporter here.</summary>
    public long? ExporterByHandSince { get => Extras.Contains("exporter") ? field : null; set; }

    /// <summary>When its supervisor was last told to stop for good.</summary>
    public long LeftAt { get; set; } = -1;

    /// <summary>Since when its daemon has been a member.</summary>
    public long JoinedAt { get; set; }

    /// <summary>Its supervisor is of a release that knows nothing of level 14.</summary>
    public bool HasOlderSupervisor { get; set; }

    public Supervisor? Core { get; set; }

    /// <summary>Its member of the supervisors' group, and the supervisor that has joined.</summary>
    public (ulong Id, Supervisor Owner)? Member { get; set; }

    public long PausedUntil { get; set; }

    public long CutUntil { get; set; }

    public long SilentMs { get; set; }

    /// <summary>When it is switched off while it is down, or on while it is fenced.</summary>
    public long SwitchAt { get; set; }

    public long BusyUntil { get; set; }

    public int SlowMs { get; set; }

    /// <summary>How much longer a probe of the daemon takes.</summary>
    public int SlowProbeMs { get; set; }

    /// <summary>Every action fails.</summary>
    public bool IsBroken { get; set; }

    /// <summary>No agent can be called.</summary>
    public bool LacksSecret { get; set; }

    /// <summary>The next action's program can't be started, as for lack of memory.</summary>
    public bool FailsToSpawn { get; set; }

    /// <summary>A check or probe times out unless it is given this long.</summary>
    public long CheckNeedsMs { get; set; }

    /// <summary>A stop uses its whole timeout, and stops nothing.</summary>
    public bool StopHangs { get; set; }

    public StopWitness Stops { get; set; } = new();

    /// <summary>Its supervisor also holds a second service, whose actions never end.</summary>
    public bool HoldsSlowService { get; set; }

    public bool LacksCarrier { get; set; }

    public bool LacksCondition { get; set; }

    /// <summary>When it has last met the condition.</summary>
    public long MetConditionAt { get; set; }

    /// <summary>A start of the first resource succeeds, and starts nothing.</summary>
    public bool StartLies { get; set; }

    public bool StartFails { get; set; }

    /// <summary>A start exits with 5, as that of Filesystem does without its device.</summary>
    public bool RefusesStart { get; set; }

    /// <summary>Checks fail without the condition, as for a guest whose files are on GFS2.</summary>
    public bool CheckNeedsCondition { get; set; }

    /// <summary>A check that passes exits with 190.</summary>
    public bool IsDegraded { get; set; }

    public bool StopFails { get; set; }

    /// <summary>A stop succeeds, and stops nothing.</summary>
    public bool StopLies { get; set; }

    /// <summary>A stop only hides a resource from its agent, as when a container keeps a mount.</summary>
    public bool StopLeaks { get; set; }

    /// <summary>By resource: it runs, and only the kernel can tell.</summary>
    public bool[] Hidden { get; } = new bool[2];

    /// <summary>Only a probe calls a stopped resource stopped.</summary>
    public bool ChecksLikeLvm { get; set; }

    /// <summary>The second resource's check fails while the first is stopped, as a database's does without its disk.</summary>
    public bool CheckNeedsFirst { get; set; }

    /// <summary>The first resource's check fails while the second is stopped, as a proxy's does without its backend.</summary>
    public bool CheckNeedsSecond { get; set; }

    /// <summary>The second resource's check always fails, as after a typing error.</summary>
    public bool SecondCheckErrs { get; set; }

    /// <summary>When set, its reports time out and collect here.</summary>
    public List<Command>? Parked { get; set; }

    public void PowerOff()
    {
        Array.Clear(Runs);
        Array.Clear(Hidden);
        Extras.Clear();
        IsOn = false;
        Core = null;
        Member = null;
        (PausedUntil, CutUntil, BusyUntil) = (0, 0, 0);
        Boot++;
    }

    /// <summary>After how long an action is killed; null if it ends by itself.</summary>
    public long? TimeoutOf(ResourceOrder order) => order.Action switch
    {
        ResourceAction.Start => null,
        ResourceAction.Stop => StopHangs ? order.Resource.StopTimeoutMs : null,
        _ => CheckNeedsMs > order.Resource.CheckTimeoutMs ? order.Resource.CheckTimeoutMs : null,
    };

    public ResourceOutcome Act(int resource, ResourceAction action)
    {
        switch (action)
        {
            case var _ when LacksSecret:
            case ResourceAction.Start when RefusesStart:
                return ResourceOutcome.Unusable;
            case var _ when IsBroken || FailsToSpawn:
                return ResourceOutcome.Failed;
            case ResourceAction.Start:
                Runs[resource] |= !StartFails && !(StartLies && resource == 0);
                return StartFails ? ResourceOutcome.Failed : ResourceOutcome.Success;
            case ResourceAction.Stop:
                Hidden[resource] = StopLeaks && (Runs[resource] || Hidden[resource]);
                Runs[resource] &= StopFails || StopLies;
                return StopFails ? ResourceOutcome.Failed : ResourceOutcome.Success;
            case var _ when CheckNeedsCondition && LacksCondition:
            case ResourceAction.Check when CheckNeedsSecond && resource == 0 && !Runs[1]:
            case var _ when SecondCheckErrs && resource == 1:
            case var _ when CheckNeedsFirst && resource == 1 && !Runs[0]:
                return ResourceOutcome.Failed;
            case ResourceAction.Check when ChecksLikeLvm:
                return Runs[resource] ? ResourceOutcome.Success : ResourceOutcome.Failed;
            default:
                return Runs[resource] ? ResourceOutcome.Success : ResourceOutcome.NotRunning;
        }
    }
}
