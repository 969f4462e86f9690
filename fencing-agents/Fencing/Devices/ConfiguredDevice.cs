namespace Cluster.Fencing;

/// <summary>
/// A device with its agents: one that acts and one that probes, so that a probe that hangs is in nobody's way. Its agents are disposed of when it was replaced and the last
/// one that uses them is done.
/// </summary>
internal sealed class ConfiguredDevice
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _probeAtWork;
    private int _users;
    private bool _retired;

    /// <summary>A device that can be used.</summary>
    public ConfiguredDevice(FenceDevice device, IFenceAgent agent, Func<IFenceAgent> prober, DeviceGate gate)
    {
        Device = device;
        Agent = agent;
        Prober = new Lazy<IFenceAgent>(prober);
        Matcher = new TargetMatcher(device);
        Gate = gate;
    }

    /// <summary>A device that cannot be used, and why.</summary>
    public ConfiguredDevice(FenceDevice device, string trouble)
    {
        Device = device;
        Trouble = trouble;
        Gate = new DeviceGate(1);
        Matcher = new TargetMatcher(device with { TargetPattern = "" });
    }

    public FenceDevice Device { get; }

    /// <summary>Whether its <see cref="Trouble"/> is a rule for new devices, which must not keep a daemon from starting.</summary>
    public bool IsRefused { get; private init; }

    /// <summary>What its agent says of it; null until the agent has been asked and has accepted it.</summary>
    public FenceAgentDescription? Description { get; set; }

    /// <summary>Null when there is <see cref="Trouble"/> other than a refusal.</summary>
    public IFenceAgent? Agent { get; }

    /// <summary>Null when there is <see cref="Trouble"/>; made when it is first asked for.</summary>
    public Lazy<IFenceAgent>? Prober { get; }

    /// <summary>Why it can't be used: it is not configured as its agent needs. One sentence, never a secret.</summary>
    public string? Trouble { get; private init; }

    public TargetMatcher Matcher { get; }

    public DeviceGate Gate { get; }

    public VerifiedStops Stops { get; } = new(TimeProvider.System);

    /// <summary>Whether the probing agent has not ended its last call, which may have been given up.</summary>
    public bool ProbeAtWork
    {
        get => _probeAtWork;
        set => _probeAtWork = value;
    }

    /// <summary>What the device said of its targets when it was asked last; null before.</summary>
    public FenceTargetList? Listed { get; set; }

    /// <summary>
    /// Makes it fail every probe and action with the reason, except switching on: nodes that wait to be unfenced by it could
    /// otherwise join no lock space.
    /// </summary>
    public ConfiguredDevice Refused(string reason) =>
        new(Device, Agent!, () => Agent!, Gate) { Trouble = reason, IsRefused = true };

    /// <summary>What a target is called at the device: as the configuration says, else as the device lists it, else empty.</summary>
    /// <returns>With <c>Doubt</c> set, the agent must not be called: without plugs it would use the target's name.</returns>
    public (IReadOnlyList<string> Plugs, string? Doubt) PlugsOf(string target, IReadOnlyList<FenceNode> nodes)
    {
        var plugs = Device.PlugsOf(target);
        if (plugs.Count > 0 || !Device.TargetsListedByDevice || Listed is not { } list)
        {
            return (plugs, null);
        }

        plugs = ListedTargets.PlugsOf(target, list, nodes);
        string[] alike = [.. list.Targets.Where(entry => entry.IsFor(target)).Select(entry => $"'{entry.Plug}'").Take(8)];
        return plugs.Count > 0 || alike.Length == 0
            ? (plugs, null)
            : (plugs, $"Fence device '{Device.Name}' lists {string.Join(", ", alike)}, which does not identify {target} "
                + $"for certain, so it was not called. Name the plugs of {target} with --plug.");
    }

    /// <summary>Whoever is about to use an agent says so; false when the device was replaced.</summary>
    public bool TryUse()
    {
        lock (_lock)
        {
            if (_retired)
            {
                return false;
            }

            _users++;
            return true;
        }
    }

    public void Done()
    {
        lock (_lock)
        {
            _users--;
            if (_retired && _users == 0)
            {
                _idle.TrySetResult();
            }
        }
    }

    /// <summary>Lets nobody in any more, and disposes of the agents when nobody uses them; an agent that never ends is left alone.</summary>
    public async Task RetireAsync(TimeSpan patience)
    {
        lock (_lock)
        {
            _retired = true;
            if (_users == 0)
            {
                _idle.TrySetResult();
            }
        }

        await _idle.Task.WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_idle.Task.IsCompleted)
        {
            return;
        }

        if (Agent is { } agent)
        {
            await agent.DisposeAsync().ConfigureAwait(false);
        }

        if (Prober is { IsValueCreated: true } prober && !ReferenceEquals(prober.Value, Agent))
        {
            await prober.Value.DisposeAsync().ConfigureAwait(false);
        }
    }
}
