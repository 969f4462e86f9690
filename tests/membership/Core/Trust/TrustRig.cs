using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>A leader of three that reads and uses the fence devices of n3. The test plays the devices and n3's machine.</summary>
internal sealed class TrustRig
{
    private int _seenMessages;
    private int _takenOrders;

    public TrustRig(uint level = FeatureLevels.Understood, TimeSpan tolerance = default)
    {
        Driver = new(new MembershipTiming { StartupGrace = TimeSpan.Zero, Tolerance = tolerance });
        Join(2, "b2", level);
        Join(3, "b3");
        Run(1);
        Assert.Equal(level, State.FeatureLevel);
    }

    public NodeDriver Driver { get; }

    public ClusterNode Node => Driver.Node;

    public ClusterState State => Node.State;

    public NodeRecord Target => State.FindNode("n3")!;

    public FenceAttempt Last => State.Operations.Last().Attempts[^1];

    /// <summary>The boot that answers pings at n3's address; null while nothing does.</summary>
    public string? AnsweringBoot { get; set; } = "b3";

    public DeviceKey Bmc => KeyOf("bmc");

    /// <summary>What an agent reports when its devices read "off" after the order.</summary>
    public static AttemptOutcome Off(params DeviceUse[] uses) => ReplicatedFencing.Off with { Uses = uses };

    public static TrustRig WithBmc(uint level = FeatureLevels.Understood)
    {
        TrustRig rig = new(level);
        rig.Put(StateDriver.Device("bmc", "n3"));
        return rig;
    }

    public DeviceKey KeyOf(string device) => DeviceKey.Of(State.Topology.FindDevice(device)!);

    public void Put(FenceDeviceConfig device) =>
        Driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });

    public void Join(uint node, string boot, uint level = FeatureLevels.Understood) => Driver.Commit(new Command
    {
        NodeJoin = new NodeJoin
        {
            Node = node,
            Name = $"n{node}",
            Nonce = State.AppliedIndex.Value + 100,
            BootId = boot,
            FeatureLevel = level,
        },
    });

    /// <summary>n2, the one node that held the feature level down, restarts with this build.</summary>
    public void Upgrade()
    {
        Join(2, "b2");
        Run(1.5);
        Assert.Equal(FeatureLevels.Understood, State.FeatureLevel);
    }

    public ReadingStart Begin(DeviceKey device) => Node.BeginReading(device, "n3")!;

    public ReadingStart Probe(DeviceKey device, bool isOn) => Probed(Begin(device), isOn);

    public ReadingStart Probed(ReadingStart start, bool isOn)
    {
        Node.DeviceProbed(start, isOn, Driver.Now);
        Driver.Settle();
        return start;
    }

    /// <summary>An attempt reads "on" before it switches.</summary>
    public void SeeOn(ReadingStart start)
    {
        Node.DeviceSeenOn(start, Driver.Now);
        Driver.Settle();
    }

    /// <summary>The failure that an "off" of the device would end in; null if it would be evidence.</summary>
    public string? Doubt(DeviceKey device) => Node.DistrustOf(device, "n3")?.Failure;

    public DeviceStanding Recorded(DeviceKey device) => TrustRules.Find(Target, device).Standing;

    /// <summary>n3's machine stops. The leader has not noticed yet.</summary>
    public void Silence()
    {
        AnsweringBoot = null;
        Driver.Log.Silent.Add(Target.Id);
    }

    /// <summary>n3 falls silent until it is suspect.</summary>
    public void Suspect()
    {
        Silence();
        Run(0.85);
        Assert.True(Target.IsSuspect);
    }

    /// <summary>n3 runs again, on the same boot.</summary>
    public void Resume()
    {
        AnsweringBoot = Target.BootId;
        Driver.Log.Silent.Remove(Target.Id);
        Run(0.5);
    }

    /// <summary>The devices of a level answer the newest question to it.</summary>
    public void Reply(int level, params DeviceReading[] readings)
    {
        PowerQuestion question = Driver.PowerQuestions.Last(each => each.Level == level);
        Reply(question, [.. question.Devices.Zip(readings, (name, reading) => new DeviceAnswer(KeyOf(name), reading))]);
    }

    public void Reply(PowerQuestion question, params DeviceAnswer[] answers)
    {
        Node.PowerAnswered(question.Id, answers, Driver.Now);
        Driver.Settle();
        Run(0.02);
    }

    public void PutAt(int level, string name, bool isEarned = true, uint delayMs = 0)
    {
        FenceDeviceConfig device = StateDriver.Device(name, "n3");
        (device.Level, device.DelayBaseMs) = (level, delayMs);
        Put(device);
        if (isEarned)
        {
            Probe(KeyOf(name), isOn: true);
        }
    }

    public void Down() => Driver.Commit(new Command
    {
        NodeDown = new() { Node = 3, Incarnation = Target.Incarnation.Value, Reason = "silent", FenceKind = FenceKind.Off },
    });

    public void Die()
    {
        Silence();
        Down();
    }

    /// <summary>n3 is confirmed as stopped if need be, boots, and joins.</summary>
    public void Reboot()
    {
        Driver.Commit(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann" } });
        AnsweringBoot = $"boot after {Target.Incarnation}";
        Driver.Log.Silent.Remove(Target.Id);
        Join(3, AnsweringBoot);
        Assert.Equal((NodeLifeState.Up, AnsweringBoot), (Target.State, Target.BootId));
    }

    /// <summary>Waits for this node's next order. Attempts of other members fail without reaching a device.</summary>
    public FenceOrder NextOrder()
    {
        for (int step = 0; step < 6000 && Driver.Orders.Count == _takenOrders; step++)
        {
            if (State.Operations.LastOrDefault()?.Running is { Executor.Value: not 1 })
            {
                EndElsewhere(new FenceAttemptEnd { Failure = "unreachable", Device = "bmc" });
            }

            Run(0.01);
        }

        Assert.True(Driver.Orders.Count > _takenOrders, "no order within a minute");
        return Driver.Orders[_takenOrders++];
    }

    /// <summary>Ends the running attempt by a command that this node's executor did not make.</summary>
    public void EndElsewhere(FenceAttemptEnd end)
    {
        end.Operation = State.Operations.Last().Id.Value;
        end.Attempt = Last.Number;
        Driver.Commit(new Command { FenceAttemptEnd = end });
    }

    /// <returns>The attempt's record.</returns>
    public FenceAttempt Finish(FenceOrder order, AttemptOutcome outcome)
    {
        Node.AttemptFinished(order.Operation, order.Attempt, outcome, Driver.Now);
        Driver.Settle();
        return State.FindOperation(order.Operation)!.Attempts[(int)order.Attempt - 1];
    }

    public FenceAttempt Attempt(AttemptOutcome outcome) => Finish(NextOrder(), outcome);

    public void Run(double seconds) => Driver.Run(TimeSpan.FromSeconds(seconds), () =>
    {
        Driver.Hear(2);
        if (Target.State == NodeLifeState.Up && !Driver.Log.Silent.Contains(Target.Id))
        {
            Driver.Hear(3);
        }

        for (; _seenMessages < Driver.Sent.Count; _seenMessages++)
        {
            if (Driver.Sent[_seenMessages] is Ping { To.Value: 3 } ping && AnsweringBoot is not null)
            {
                Answer(ping, AnsweringBoot);
            }
        }
    });

    public void Answer(Ping ping, string boot) =>
        Driver.Receive(new Pong(ping.To, ping.From, ping.Origin, ping.Probe, Incarnation.None) { BootId = boot });
}
