using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using NodeRules = Cluster.Membership.NodeRules;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// The fence devices that a new node gets. Only a BMC, a watchdog and a poison pill are derived: each stops the whole machine by
/// itself, whereas a guessed outlet could pass for a complete level. Pure.
/// </summary>
internal sealed class NewDevices
{
    private const string Ipmi = "ipmi";

    /// <summary>What differs from one BMC to the next.</summary>
    private static readonly string[] s_ofOneBmc = ["address", "port", "identity"];

    private readonly FencingLayout _old;
    private readonly string _model;
    private readonly string _node;

    /// <exception cref="CliException">The request lacks the BMC's credentials.</exception>
    public NewDevices(FencingLayout layout, string model, NodeDocument node, ShareRequest request, JoiningNode joining)
    {
        (_model, _node) = (model, node.Name);
        _old = layout with
        {
            Labels = new Dictionary<string, IReadOnlyDictionary<string, string>>(layout.Labels) { [_node] = node.Labels },
        };
        if (request.Ipmi.Count > 0)
        {
            AddBmc(request);
        }

        (string agent, string prefix) = joining.Disks.Count > 0 ? ("poison-pill", "pill") : ("watchdog", "dog");
        if (joining.Watchdog is not null && Find(_node, agent) is null && Find(model, agent) is { } like)
        {
            Written[FreeName(prefix)] = Like(like);
        }

        Layout = _old with
        {
            Devices = _old.Devices.Where(device => !Written.ContainsKey(device.Key)).Concat(Written).ToDictionary(),
        };
    }

    public Dictionary<string, FenceDeviceSpec> Written { get; } = [];

    /// <summary>The cluster's fencing afterwards.</summary>
    public FencingLayout Layout { get; }

    /// <summary>Where the members keep the request's password; null without one.</summary>
    public string? PasswordPath { get; private set; }

    /// <summary>The devices of the node's levels afterwards.</summary>
    public string[] Used => [.. DevicesOf(Layout, _node)];

    /// <summary>The devices that stay as they are, and whose address or outlet decides which machine they stop.</summary>
    public IEnumerable<string> Kept =>
        Used.Except(Written.Keys).Where(name => Layout.Devices[name].Agent is not ("watchdog" or "poison-pill"));

    public IEnumerable<string> Notes()
    {
        string[] used = Used;
        if (used.Length == 0)
        {
            yield return $"No fence device covers {_node}. After a failure, its locks wait for an operator. "
                + "Repeat the command with --ipmi, or use 'clusterctl device add'.";
        }

        foreach (string name in Written.Keys.Except(used))
        {
            yield return $"The topology of {_node} does not use {name}. Add it with 'clusterctl topology set {_node}'.";
        }

        foreach (string name in DevicesOf(Layout, _model)
            .Where(name => !used.Any(own => Layout.Devices[own].Agent == Layout.Devices[name].Agent)))
        {
            yield return $"{name} fences {_model}, and {_node} has no such device. See 'clusterctl device show {name}'.";
        }
    }

    private static IEnumerable<string> DevicesOf(FencingLayout layout, string node) =>
        layout.LevelsOf(node).SelectMany(level => level.Devices).Distinct();

    private string? Find(string node, string agent) => DevicesOf(_old, node)
        .Concat(_old.Devices.Keys.Where(name => _old.OwnLevel(name, node) > 0))
        .FirstOrDefault(name => _old.Devices[name].Agent == agent);

    private void AddBmc(ShareRequest request)
    {
        // A topology can name another node's BMC for this one, and that device must stay as it is.
        string[] all = [.. _old.Devices.Keys.Where(name => _old.Devices[name].Agent == Ipmi).Order(StringComparer.Ordinal)];
        string? own = all.FirstOrDefault(name => _old.Devices[name].Targets!.Names.Contains(_node));
        string? usual = all.GroupBy(name => _old.Devices[name].Parameters.GetValueOrDefault("password"))
            .MaxBy(alike => alike.Count())?.First();
        FenceDeviceSpec device = own is not null ? _old.Devices[own]
            : usual is not null ? Like(usual)
            : new FenceDeviceSpec { Agent = Ipmi, Targets = new FenceTargetsDocument { Names = [_node] } };
        Dictionary<string, string> parameters = device.Parameters
            .Where(pair => !s_ofOneBmc.Contains(pair.Key) && !request.Ipmi.ContainsKey(pair.Key))
            .Concat(request.Ipmi).ToDictionary();
        if (request.Password is not null)
        {
            string[] taken = [.. _old.Devices.Where(pair => pair.Key != own).SelectMany(pair => pair.Value.Parameters.Values)];
            PasswordPath = Numbered($"secrets/ipmi-{_node}")
                .First(path => !taken.Any(value => value.EndsWith(path, StringComparison.Ordinal)));
            parameters["password"] = $"file:{PasswordPath}";
        }

        Written[own ?? FreeName("bmc")] = parameters.ContainsKey("user") && parameters.ContainsKey("password")
            ? device with { Parameters = parameters }
            : throw new CliException(
                ExitCode.Usage, "The cluster has no IPMI device to take a login from. Add --ipmi-user and --ipmi-password-file.");
    }

    /// <summary>Another node's device for this one, at the level at which it is in use.</summary>
    private FenceDeviceSpec Like(string name) => _old.Devices[name] with
    {
        Targets = new FenceTargetsDocument { Names = [_node] },
        Plugs = new Dictionary<string, IReadOnlyList<string>>(),
        TargetDelaysMs = new Dictionary<string, long>(),
        Disabled = false,
        Level = _old.Nodes.Prepend(_model).SelectMany(_old.LevelsOf).FirstOrDefault(level => level.Devices.Contains(name))?.Level
            ?? _old.Devices[name].Level,
    };

    /// <summary>A node's name may be too long to be part of a device's.</summary>
    private string FreeName(string prefix) => Numbered($"{prefix}-{_node}").Concat(Numbered(prefix))
        .First(name => NodeRules.IsName(name) && !_old.Devices.ContainsKey(name));

    private static IEnumerable<string> Numbered(string name) =>
        Enumerable.Range(2, FencingLayout.MaxDevices).Select(number => $"{name}.{number}").Prepend(name);
}
