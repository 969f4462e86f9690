using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <content>Fence devices, topology and reports of paths.</content>
internal sealed partial class StateDriver
{
    /// <summary>A device for nodes by name.</summary>
    public static FenceDeviceConfig Device(string name, params string[] targets)
    {
        FenceDeviceConfig device = new() { Name = name, Agent = "ipmi", Targets = new TargetSelector() };
        device.Targets.Names.AddRange(targets);
        return device;
    }

    public static TopologyLevel Level(int level, string target, params string[] devices)
    {
        TopologyLevel entry = new() { Level = level, Targets = new TargetSelector() };
        entry.Targets.Names.Add(target);
        entry.Devices.AddRange(devices);
        return entry;
    }

    public CommandOutcome Put(FenceDeviceConfig device, ulong? basedOn = null)
    {
        DeviceConfigure configure = new() { Device = device, Who = "ann" };
        if (basedOn is { } version)
        {
            configure.BasedOn = version;
        }

        return Apply(new Command { DeviceConfigure = configure });
    }

    public CommandOutcome RemoveDevice(string name) => Apply(new Command { DeviceRemove = new DeviceRemove { Name = name, Who = "ann" } });

    public CommandOutcome Arrange(params TopologyLevel[] levels)
    {
        TopologyConfigure configure = new() { Who = "ann" };
        configure.Levels.AddRange(levels);
        return Apply(new Command { TopologyConfigure = configure });
    }

    public CommandOutcome Report(uint reporter, string device, string target, PathVerdict verdict = PathVerdict.PathSound, string failure = "", ulong? version = null)
    {
        PathReport report = new() { Node = reporter, Incarnation = Life(reporter) };
        report.Paths.Add(new PathState
        {
            Device = device,
            DeviceVersion = version ?? State.Topology.FindDevice(device)?.Version ?? 0,
            Target = target,
            Verdict = verdict,
            Failure = failure,
        });
        return Apply(new Command { PathReport = report });
    }

    /// <summary>The cluster's own request to switch a running node off.</summary>
    public static Command RequestOf(uint node, FenceCause cause, string group) => new()
    {
        FenceOpen = new()
        {
            Node = node,
            Kind = FenceKind.Off,
            Reason = "at fault",
            Requester = FenceOperation.ByCluster,
            Cause = cause,
            Group = group,
        },
    };

    public CommandOutcome Request(uint node, FenceCause cause, string group = "locks") => Apply(RequestOf(node, cause, group));

    /// <summary>A node goes down, is confirmed stopped, and joins from a new boot.</summary>
    public void Reboot(uint node)
    {
        Assert.True(Down(node).Accepted);
        Assert.True(Confirm(node).Accepted);
        Assert.True(Join(node, nonce: 100 + _index, boot: $"boot {_index}").Accepted);
    }

    public CommandOutcome Hold(ulong operation, HoldCause cause, bool released = false) =>
        Apply(new Command { FenceHold = new FenceHold { Operation = operation, Cause = cause, Released = released, Detail = "so it is" } });

    public CommandOutcome Override(ulong operation, string who = "ann", string reason = "go on") =>
        Apply(new Command { FenceOverride = new FenceOverride { Operation = operation, Who = who, Reason = reason } });

    public CommandOutcome Cancel(ulong operation) =>
        Apply(new Command { FenceCancel = new() { Operation = operation, Who = "ann", Reason = "wrong node" } });

    /// <summary>The leader's step that closes a cancelled operation.</summary>
    public CommandOutcome Settle(ulong operation, uint attempts = 0) =>
        Apply(new Command { FenceCancel = new() { Operation = operation, IsSettled = true, Attempts = attempts } });

    public CommandOutcome Set(FencingSettings fencing) => Apply(new Command
    {
        SettingsChange = new SettingsChange { BasedOn = State.Settings.Version, Who = "ann", Settings = new Settings { Timing = new TimingSettings(), Fencing = fencing } },
    });
}
