using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A state of three nodes with a BMC each and a PDU at level 2 for n3, and the commands of a drill of n3.</summary>
internal sealed class DrillBench
{
    public DrillBench(bool hasDevices = true)
    {
        Driver.AllJoinAtNewestLevel();
        if (hasDevices)
        {
            Driver.Put(StateDriver.Device("bmc2", "n2"));
            Driver.Put(StateDriver.Device("bmc3", "n3"));
            Driver.Put(Pdu());
        }
    }

    public StateDriver Driver { get; } = new() { AtUnixMs = 5000 };

    public ClusterState State => Driver.State;

    public FenceDrill Drill => State.Drills.All.Last();

    public NodeRecord Target => Driver.Node(3);

    public FenceOperation Operation => State.FindOperation(new OperationId(Drill.Operation))!;

    public int[] Proven => [.. State.Drills.ProofsOf(Target, State.Topology).Select(proof => proof.Level.Number)];

    public static FenceDeviceConfig Pdu()
    {
        FenceDeviceConfig pdu = StateDriver.Device("pdu", "n3");
        pdu.Level = 2;
        return pdu;
    }

    public static DrillOpen Request(int level = 0, string key = "", uint node = 3) =>
        new() { Node = node, Level = level, Who = "ann", IdempotencyKey = key, DrainTimeoutMs = 2000, BootTimeoutMs = 3000 };

    public CommandOutcome Open(DrillOpen? request = null) => Driver.Apply(new Command { DrillOpen = request ?? Request() });

    public void Step(uint timedOutMs = 0) => Driver.Apply(
        new Command { DrillStep = new DrillStep { Drill = Drill.Id, Phase = Drill.Phase, TimedOutMs = timedOutMs } });

    /// <summary>Opens a drill and takes it to where n1 has been ordered to switch n3 off.</summary>
    public DrillBench Switching(DrillOpen? request = null)
    {
        Assert.True(Open(request).Accepted);
        Step();
        Driver.Down(3);
        Start(AttemptAction.SwitchOff);
        return this;
    }

    /// <summary>The same, up to where n3 is awaited.</summary>
    public DrillBench Rejoining(Evidence evidence = Evidence.ObservedOff, DrillOpen? request = null)
    {
        Switching(request).End(evidence);
        Step();
        Assert.Equal(DrillPhase.DrillRejoining, Drill.Phase);
        return this;
    }

    public void Start(AttemptAction action)
    {
        FenceAttemptStart start = new()
        {
            Operation = Drill.Operation,
            Attempt = (uint)Operation.Attempts.Count + 1,
            Executor = 1,
            ExecutorIncarnation = Driver.Life(1),
            Level = Drill.Level.Number,
            Action = action,
            Devices = { Drill.Level.Devices.Where(_ => !Drill.Level.IsOfFile).Select(device => device.Name) },
        };
        Assert.True(Driver.Apply(new Command { FenceAttemptStart = start }).Accepted);
    }

    public void End(Evidence evidence = Evidence.None, string failure = "", string? device = null) => Driver.Apply(new Command
    {
        FenceAttemptEnd = new FenceAttemptEnd
        {
            Operation = Drill.Operation,
            Attempt = (uint)Operation.Attempts.Count,
            Succeeded = failure.Length == 0,
            Evidence = evidence,
            Failure = failure,
            Device = device ?? DrillLevels.Names(Drill.Level),
        },
    });

    public CommandOutcome Boot(string boot = "b2") => Driver.Join(3, nonce: 100 + State.AppliedIndex.Value, boot);

    public DeviceStanding StandingOf(uint node, string device) =>
        TrustRules.Find(Driver.Node(node), DeviceKey.Of(State.Topology.FindDevice(device)!)).Standing;

    public void AssertFailed(DrillPhase phase, string cause)
    {
        Assert.Equal((DrillResult.DrillFailed, phase), (Drill.Result, Drill.Phase));
        Assert.Contains(cause, Drill.Cause, StringComparison.Ordinal);
        Assert.NotEmpty(Drill.Remedy);
        Assert.Null(State.Drills.Running);
        Assert.False(Target.IsDraining);
        Assert.Empty(Proven);
    }
}
