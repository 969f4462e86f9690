using System.Collections.Immutable;

namespace Cluster.Fencing;

/// <summary>
/// The configured devices, checked against their plug-ins, each with its agent. It can be told of other devices while it is in use: what runs at a device that was replaced
/// runs to its end, and then its agent is disposed of. Readers see one whole list or the next. Safe for concurrent calls; who makes it disposes it.
/// </summary>
public sealed class FenceDeviceSet : IAsyncDisposable
{
    // An agent that does not come to its end within this is left alone rather than disposed of under its feet.
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_patienceAtEnd = TimeSpan.FromSeconds(1);

    private readonly FenceAgentRegistry _registry;
    private readonly ISecretSource _secrets;
    private readonly Lock _change = new();
    private volatile DeviceIndex _devices = new([]);
    private volatile IReadOnlyList<FenceNode> _nodes = [];

    /// <summary>A set without devices, to be told of them by <see cref="Apply"/>.</summary>
    public FenceDeviceSet(FenceAgentRegistry registry, ISecretSource secrets)
    {
        _registry = registry;
        _secrets = secrets;
    }

    /// <summary>All devices, in the order of the configuration, those that cannot be used included.</summary>
    public IReadOnlyList<FenceDevice> Devices => [.. Now.Select(configured => configured.Device)];

    /// <summary>All nodes that at least one device names, by name.</summary>
    public IReadOnlyList<string> Targets =>
        [.. Now.SelectMany(configured => configured.Device.Targets).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>All nodes, as the prober knows them; empty before. Probes and actions match a device's list with the same ones.</summary>
    internal IReadOnlyList<FenceNode> Nodes
    {
        get => _nodes;
        set => _nodes = value;
    }

    private ImmutableList<ConfiguredDevice> Now => _devices.All;

    /// <summary>Checks the devices and makes their agents. Reaches no device.</summary>
    /// <exception cref="FenceConfigurationException">
    /// Something is wrong; the message lists everything that is, a line each, with device and parameter.
    /// </exception>
    public static FenceDeviceSet Create(
        IEnumerable<FenceDevice> devices,
        IEnumerable<IFenceAgentFactory> factories,
        ISecretSource secrets) => Create(devices, new FenceAgentRegistry(factories), secrets);

    /// <inheritdoc cref="Create(IEnumerable{FenceDevice}, IEnumerable{IFenceAgentFactory}, ISecretSource)"/>
    public static FenceDeviceSet Create(IEnumerable<FenceDevice> devices, FenceAgentRegistry registry, ISecretSource secrets)
    {
        var set = new FenceDeviceSet(registry, secrets);
        var checker = new FenceDeviceChecker(registry);
        var errors = new List<FenceDeviceFinding>();
        var made = ImmutableList.CreateBuilder<ConfiguredDevice>();
        foreach (var device in SharedServices.Mark(devices, registry))
        {
            var complaints = checker.Check(device);
            if (complaints.Count == 0)
            {
                var configured = set.Make(device, former: null);
                made.Add(configured);
                complaints.AddRange(configured is { Trouble: { } trouble, IsRefused: false }
                    ? [FenceDeviceFinding.OfText(device, trouble)]
                    : []);
            }

            errors.AddRange(complaints);
        }

        set._devices = new(made.ToImmutable());
        if (errors.Count > 0)
        {
            set.DisposeAsync().AsTask().GetAwaiter().GetResult();
            throw FenceConfigurationException.Of(errors);
        }

        return set;
    }

    /// <summary>
    /// These are the devices from now on. One that is as it was keeps its agent. One that is not configured as its agent needs stays in the list and fails with the reason
    /// when it is used: it must not take the others with it.
    /// </summary>
    public void Apply(IEnumerable<FenceDevice> devices)
    {
        lock (_change)
        {
            var former = Now.ToDictionary(configured => configured.Device.Name, StringComparer.Ordinal);
            var next = ImmutableList.CreateBuilder<ConfiguredDevice>();
            foreach (var device in SharedServices.Mark(devices, _registry))
            {
                former.Remove(device.Name, out var known);
                if (known is { Trouble: null } or { IsRefused: true } && FenceDeviceComparer.AreAlike(known.Device, device))
                {
                    next.Add(known);
                    continue;
                }

                var made = Make(device, known);
                if (known is not null && FenceDeviceComparer.AreAlike(known.Device with { Targets = device.Targets }, device))
                {
                    // The prober does not ask for the list again when only the targets change.
                    made.Listed = known.Listed;
                }

                next.Add(made);
                _ = known?.RetireAsync(s_patience);
            }

            _devices = new(next.ToImmutable());
            foreach (var gone in former.Values)
            {
                _ = gone.RetireAsync(s_patience);
            }
        }
    }

    /// <summary>The device of a name, or null.</summary>
    public FenceDevice? Find(string name) => Configured(name)?.Device;

    /// <summary>Why a device cannot be used; null when it can, or when there is none of that name.</summary>
    public string? TroubleOf(string name) => Configured(name)?.Trouble;

    /// <summary>
    /// What a device's agent says of it as it is configured. Reaches no device. The answer is kept until the device changes, so
    /// only the first call may run a program; a refusal is not kept.
    /// </summary>
    /// <param name="device">The device's name.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="FenceConfigurationException">There is no such device, or its agent refuses or can't describe it.</exception>
    public Task<FenceAgentDescription> DescribeAsync(string device, CancellationToken cancellation) =>
        Configured(device) is { } configured
            ? DescribeAsync(configured, cancellation)
            : Task.FromException<FenceAgentDescription>(
                new FenceConfigurationException($"Fence device '{device}' is not known to this daemon. Add it."));

    /// <summary>The levels at which the target can be fenced, ascending; empty when no device can fence it.</summary>
    public IReadOnlyList<int> Levels(string target) =>
        [.. _devices.For(target).Select(configured => configured.Device.Level).Distinct().Order()];

    /// <summary>The devices that fence the target at one level, in the order of the configuration.</summary>
    public IReadOnlyList<FenceDevice> For(string target, int level) => Find(target, level).ConvertAll(configured => configured.Device);

    /// <summary>Ends what runs at no device; disposes of all agents that are idle within a second.</summary>
    public async ValueTask DisposeAsync()
    {
        ImmutableList<ConfiguredDevice> all;
        lock (_change)
        {
            all = Now;
            _devices = new([]);
        }

        await Task.WhenAll(all.Select(configured => configured.RetireAsync(s_patienceAtEnd))).ConfigureAwait(false);
    }

    internal List<ConfiguredDevice> Find(string target, int level) =>
        [.. _devices.For(target).Where(configured => configured.Device.Level == level)];

    internal ConfiguredDevice? Configured(string name) => _devices.Named(name);

    /// <exception cref="FenceConfigurationException">Its agent refuses or can't describe it.</exception>
    internal async Task<FenceAgentDescription> DescribeAsync(ConfiguredDevice configured, CancellationToken cancellation)
    {
        var device = configured.Device;
        var factory = _registry.Find(device) ?? throw FenceConfigurationException.Of(_registry.Unknown(device));
        try
        {
            return configured.Description ??= await factory.DescribeAsync(device, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not (FenceConfigurationException or OperationCanceledException))
        {
            // The message is left out: a third-party plug-in's exception may quote a secret.
            throw new FenceConfigurationException(
                $"Fence device '{device.Name}': agent '{device.Agent}' failed with {error.GetType().Name} when it was asked to "
                + "describe itself. Report it to its author.");
        }
    }

    /// <summary>The device itself, or, when it could not be used, a new try to make its agent: the secret file that was missing may be there now.</summary>
    internal ConfiguredDevice Healed(ConfiguredDevice configured)
    {
        if (configured.Trouble is null || configured.IsRefused)
        {
            return configured;
        }

        lock (_change)
        {
            var at = Now.IndexOf(configured);
            if (at < 0)
            {
                return Configured(configured.Device.Name) ?? configured;
            }

            var made = Make(configured.Device, former: null);
            if (made.Trouble is null)
            {
                _devices = new(Now.SetItem(at, made));
            }

            return made;
        }
    }

    private ConfiguredDevice Make(FenceDevice device, ConfiguredDevice? former)
    {
        var complaints = FenceDeviceChecker.CheckStructure(device, needsTargets: false);
        if (complaints.Count > 0)
        {
            return new ConfiguredDevice(device, complaints[0].Text);
        }

        if (_registry.Find(device) is not { } factory)
        {
            return new ConfiguredDevice(device, _registry.Unknown(device).Text);
        }

        // What is at work at the former version is at work at the same device: the new one waits for it.
        var gate = former is not null && former.Gate.Concurrency == device.Concurrency ? former.Gate : new DeviceGate(device.Concurrency);
        try
        {
            var made = new ConfiguredDevice(device, factory.Create(device, _secrets), () => factory.Create(device, _secrets), gate);
            return FenceDeviceChecker.Refusal(device) is { } refusal ? made.Refused(refusal) : made;
        }
        catch (FenceConfigurationException error)
        {
            return new ConfiguredDevice(device, FenceDeviceFinding.OfError(device, error).Text);
        }
    }
}
