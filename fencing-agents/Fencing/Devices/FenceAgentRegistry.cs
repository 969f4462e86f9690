namespace Cluster.Fencing;

/// <summary>The plug-ins of this daemon, by the words that configurations use for them. A program of a family is named <c>exec:fence_apc</c>. Immutable.</summary>
public sealed class FenceAgentRegistry
{
    private readonly SortedDictionary<string, IFenceAgentFactory> _factories = new(StringComparer.Ordinal);

    /// <summary>A registry of these plug-ins.</summary>
    /// <exception cref="FenceConfigurationException">Two of them bear the same word.</exception>
    public FenceAgentRegistry(IEnumerable<IFenceAgentFactory> factories)
    {
        foreach (var factory in factories)
        {
            if (!_factories.TryAdd(factory.AgentType, factory))
            {
                throw new FenceConfigurationException(
                    $"Two fencing plug-ins have the name '{factory.AgentType}'. Remove one of them.");
            }
        }
    }

    /// <summary>The words of all plug-ins, in order.</summary>
    public IReadOnlyCollection<string> Words => _factories.Keys;

    /// <summary>The plug-in that a device is for, or null.</summary>
    public IFenceAgentFactory? Find(FenceDevice device) => _factories.GetValueOrDefault(Split(device.Agent).Family);

    /// <summary>
    /// The device with <c>exec:fence_apc</c> written out as plug-in and parameter, as the plug-in wants it; the same device when its agent is a single word.
    /// </summary>
    public FenceDevice WrittenOut(FenceDevice device)
    {
        var (family, member) = Split(device.Agent);
        if (member.Length == 0 || !_factories.TryGetValue(family, out var factory) || MemberParameter(factory) is not { } parameter)
        {
            return device;
        }

        var parameters = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in device.Parameters)
        {
            parameters[name] = value;
        }

        parameters.TryAdd(parameter, member);
        return device with { Agent = family, Parameters = parameters };
    }

    /// <summary>What a plug-in, or a program of its family, says of itself.</summary>
    /// <param name="agent"><c>ipmi</c>, <c>exec</c>, <c>exec:fence_apc</c>.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="FenceConfigurationException">There is no such plug-in or program.</exception>
    public async Task<FenceAgentDescription> DescribeAsync(string agent, CancellationToken cancellation)
    {
        var device = WrittenOut(new FenceDevice(agent, agent, [], new Dictionary<string, string>()));
        var factory = Find(device) ?? throw new FenceConfigurationException(Unknown(agent));
        var (_, member) = Split(agent);
        if (member.Length > 0 && MemberParameter(factory) is null)
        {
            throw new FenceConfigurationException($"Agent '{agent}' is not known: '{factory.AgentType}' is a single agent and takes no program name. Write '{factory.AgentType}'.");
        }

        return await factory.DescribeAsync(member.Length == 0 ? null : device, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Checks a device as its agent would take it: the agent, its parameters, and, by making an agent and throwing it away, what only the plug-in knows. Reaches no device.
    /// A secret that this daemon cannot read is a warning: others may be able to.
    /// </summary>
    public Task<FenceDeviceFindings> CheckAsync(FenceDevice device, ISecretSource secrets, CancellationToken cancellation) =>
        CheckAsync(WrittenOut(device), secrets, isNew: true, cancellation);

    /// <summary>
    /// Checks a device that is already in use, as <see cref="CheckAsync(FenceDevice, ISecretSource, CancellationToken)"/> does. A
    /// device that loads but gives no evidence is a warning here, not an error. A plug-in marks such a device by refusing it in
    /// <see cref="IFenceAgentFactory.DescribeAsync"/> and accepting it in <see cref="IFenceAgentFactory.Create"/>.
    /// </summary>
    public Task<FenceDeviceFindings> CheckExistingAsync(FenceDevice device, ISecretSource secrets, CancellationToken cancellation) =>
        CheckAsync(WrittenOut(device), secrets, isNew: false, cancellation);

    private async Task<FenceDeviceFindings> CheckAsync(
        FenceDevice device, ISecretSource secrets, bool isNew, CancellationToken cancellation)
    {
        var structure = FenceDeviceChecker.CheckStructure(device, needsTargets: true);
        if (Find(device) is not { } factory)
        {
            return FenceDeviceFindings.Of([.. structure, Unknown(device)], []);
        }

        List<FenceDeviceFinding> refusals = structure.Count == 0 && FenceDeviceChecker.Refusal(device) is { } refusal
            ? [FenceDeviceFinding.OfText(device, refusal)]
            : [];
        FenceDeviceFindings parameters;
        try
        {
            var description = await factory.DescribeAsync(device, cancellation).ConfigureAwait(false);
            parameters = FenceParameterRules.Check(device, description.Parameters, description.AcceptsOtherParameters);
        }
        catch (FenceConfigurationException error)
        {
            var finding = FenceDeviceFinding.OfError(device, error);
            var general = await GeneralDescriptionAsync(factory, device, cancellation).ConfigureAwait(false);
            refusals.AddRange(general is null ? [] : [finding]);
            parameters = general is null
                ? FenceDeviceFindings.Of([finding], [])
                : FenceParameterRules.Check(device, general.Parameters, general.AcceptsOtherParameters);
        }

        List<FenceDeviceFinding> errors = [.. structure, .. parameters.Causes];
        List<string> warnings = [.. parameters.Warnings];
        if (isNew)
        {
            errors.InsertRange(structure.Count, refusals);
        }
        else
        {
            warnings.AddRange(refusals.Select(reason => $"{reason.Text} Until then the device loads, but gives no evidence."));
        }

        if (errors.Count == 0)
        {
            var lenient = new LenientSecretSource(secrets);
            try
            {
                await factory.Create(device, lenient).DisposeAsync().ConfigureAwait(false);
            }
            catch (FenceConfigurationException error) when (lenient.Complaints.Count == 0)
            {
                errors.Add(FenceDeviceFinding.OfError(device, error));
            }
            catch (FenceConfigurationException)
            {
                // What stood in for the secret was not to the agent's taste: nothing is known beyond the complaint below.
            }

            warnings.AddRange(lenient.Complaints.Select(complaint => FenceDeviceFinding.OfText(device, complaint).Text));
        }

        return FenceDeviceFindings.Of(errors, warnings);
    }

    // What the device's agent says of itself without the device; null if the agent itself is missing or broken.
    private static async Task<FenceAgentDescription?> GeneralDescriptionAsync(
        IFenceAgentFactory factory, FenceDevice device, CancellationToken cancellation)
    {
        var member = MemberParameter(factory);
        var parameters = device.Parameters.Where(pair => pair.Key == member).ToDictionary(StringComparer.Ordinal);
        try
        {
            var bare = member is null ? null : new FenceDevice(device.Name, device.Agent, [], parameters);
            return await factory.DescribeAsync(bare, cancellation).ConfigureAwait(false);
        }
        catch (FenceConfigurationException)
        {
            return null;
        }
    }

    internal FenceDeviceFinding Unknown(FenceDevice device) => FenceDeviceFinding.OfSetting(device, Unknown(device.Agent));

    private string Unknown(string agent) =>
        $"agent '{agent}' is not known. {PacemakerNames.ForAgent(agent) ?? $"Use one of: {string.Join(", ", _factories.Keys)}."}";

    private static (string Family, string Member) Split(string agent)
    {
        var colon = agent.IndexOf(':', StringComparison.Ordinal);
        return colon < 0 ? (agent, "") : (agent[..colon], agent[(colon + 1)..]);
    }

    // A plug-in that takes parameters it does not list stands for a family, and the one that it must be told is which member.
    private static string? MemberParameter(IFenceAgentFactory factory) =>
        factory.AcceptsOtherParameters ? factory.Parameters.FirstOrDefault(parameter => parameter.Required && !parameter.Secret)?.Name : null;

    private sealed class LenientSecretSource(ISecretSource secrets) : ISecretSource
    {
        public List<string> Complaints { get; } = [];

        public string Resolve(string reference)
        {
            try
            {
                return secrets.Resolve(reference);
            }
            catch (FenceConfigurationException error)
            {
                Complaints.Add(error.Message);
                return "x";
            }
        }
    }
}
