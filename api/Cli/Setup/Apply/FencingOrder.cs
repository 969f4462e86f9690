using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// Orders the writes that lead from one layout to another. After each of them, every level that a node can be fenced by is one of
/// its old levels or one of its new ones, with all of that level's devices: one outlet of two never passes for the whole. Pure.
/// </summary>
/// <remarks>
/// A node is <i>pinned</i> by topology entries that name it, which override the devices' targets and its labels. It is pinned to
/// its old levels while devices are added and changed, and to its new ones while devices are removed; one write moves it across.
/// Where a pin can't help, a device is <i>held</i>: written disabled, which takes its levels out of use, and enabled last. That
/// is for a level whose devices change what they switch, and for a node that has no levels to be pinned to.
/// </remarks>
internal sealed class FencingOrder
{
    private readonly FencingLayout _old;
    private readonly FencingLayout _new;
    private readonly Dictionary<string, FenceLevelDocument[]> _oldLevels;
    private readonly Dictionary<string, FenceLevelDocument[]> _newLevels;
    private readonly string[] _written;
    private readonly string[] _removed;
    private readonly string[] _relabelled;
    private readonly List<FencingStep> _steps = [];
    private IReadOnlyList<FenceTopologyEntry> _topology;

    private FencingOrder(FencingLayout old, FencingLayout wanted)
    {
        (_old, _new, _topology) = (old, wanted, old.Topology);
        _oldLevels = old.Nodes.ToDictionary(node => node, old.LevelsOf);
        _newLevels = old.Nodes.ToDictionary(node => node, wanted.LevelsOf);
        _written =
        [
            .. wanted.Devices.Keys.Where(name =>
                !old.Devices.TryGetValue(name, out FenceDeviceSpec? former)
                    || !FencingFields.AreEqual(former, wanted.Devices[name])),
        ];
        _removed = [.. old.Devices.Keys.Except(wanted.Devices.Keys)];
        _relabelled = [.. old.Nodes.Where(node => !FencingFields.AreEqual(old.Labels[node], wanted.Labels[node]))];
    }

    /// <param name="old">What the cluster has.</param>
    /// <param name="wanted">What it is to have, with the same nodes.</param>
    /// <param name="blocked">New devices that the cluster accepts only as disabled until the old ones have changed.</param>
    public static List<FencingStep> Of(FencingLayout old, FencingLayout wanted, IReadOnlyCollection<string> blocked)
    {
        var order = new FencingOrder(old, wanted);
        order.Plan(blocked);
        return order._steps;
    }

    private void Plan(IReadOnlyCollection<string> blocked)
    {
        bool isOneWrite = _written.Length + _removed.Length + _relabelled.Length + (IsInForce(_new.Topology) ? 0 : 1) <= 1;
        if (isOneWrite)
        {
            Write(_written, []);
            Relabel(_relabelled);
            Put(_new.Topology);
            Remove();
            return;
        }

        // A node without old levels can't be pinned before the new devices exist, so its labels change late.
        string[] moved = _old.SelectsByLabels || _new.SelectsByLabels ? _relabelled : [];
        string[] late = [.. moved.Where(node => _oldLevels[node].Length == 0)];

        // What a device will list is not known before it is written, so it could become a whole level of any node.
        IEnumerable<string> listing = _written.Where(name => _new.Devices[name].Targets is { ListedByDevice: true });
        HashSet<string> held =
            [.. _old.Nodes.SelectMany(HeldFor).Concat(blocked).Concat(listing).Where(name => !_new.Devices[name].Disabled)];

        string[] exposed =
            [.. _old.Nodes.Where(node => _oldLevels[node].Length > 0 && (moved.Contains(node) || IsRetargeted(node)))];
        if (exposed.Length > 0)
        {
            Put(Pins(_old, _oldLevels, exposed));
        }

        Write(_written, held);
        Relabel(_relabelled.Except(late));

        FencingLayout lingering = _old with { Labels = _new.Labels };
        string[] unpinnable = [.. _old.Nodes.Except(late).Where(node => _newLevels[node].Length == 0)];
        foreach (string name in _removed.Where(name => !_old.Devices[name].Disabled))
        {
            if (unpinnable.Any(node => lingering.OwnLevel(name, node) > 0))
            {
                _steps.Add(new FencingStep.PutDevice(name, _old.Devices[name] with { Disabled = true }));
            }
        }

        exposed =
        [
            .. late.Union(_old.Nodes.Except(unpinnable)
                .Where(node => _removed.Any(name => lingering.OwnLevel(name, node) > 0) && !_new.IsInTopology(node))),
        ];
        Put(exposed.Length > 0 ? Pins(_new, _newLevels, exposed) : _new.Topology);
        Remove();
        Relabel(late);
        Write(_written.Where(held.Contains), []);
        Put(_new.Topology);
    }

    /// <summary>Whether writing the devices would by itself change the node's levels.</summary>
    private bool IsRetargeted(string node) =>
        _written.Any(name => _old.OwnLevel(name, node) != _new.OwnLevel(name, node)) && !_old.IsInTopology(node);

    /// <summary>The devices whose writing could give a node a level that it is not to have.</summary>
    private IEnumerable<string> HeldFor(string node)
    {
        FencingLayout early = _new with { Labels = _old.Labels };
        IEnumerable<(IReadOnlyList<string> Level, string[] Changing)> levels = _oldLevels[node].Length > 0
            ? _oldLevels[node].Select(level =>
                (level.Devices, level.Devices.Intersect(_written).Where(name => ActsDifferently(name, node)).ToArray()))
            : _written.GroupBy(name => early.OwnLevel(name, node)).Where(level => level.Key > 0)
                .Select(level => ((IReadOnlyList<string>)level.ToArray(), level.ToArray()));

        // A single write that completes one of the new levels is safe.
        return levels.Where(each => each.Changing.Length > 1 || !IsNewLevel(each.Level, node)).SelectMany(each => each.Changing);
    }

    private bool IsNewLevel(IReadOnlyList<string> devices, string node) =>
        _newLevels[node].Any(level => level.Devices.ToHashSet().SetEquals(devices));

    private bool ActsDifferently(string device, string node)
    {
        (FenceDeviceSpec former, FenceDeviceSpec next) = (_old.Devices[device], _new.Devices[device]);
        return former.Agent != next.Agent
            || former.Disabled != next.Disabled
            || !FencingFields.AreEqual(former.Parameters, next.Parameters)
            || !former.Plugs.GetValueOrDefault(node, []).SequenceEqual(next.Plugs.GetValueOrDefault(node, []));
    }

    /// <summary>A topology that selects by name only, and gives every node the levels that it has in the layout.</summary>
    private static FenceTopologyEntry[] Pins(
        FencingLayout layout, Dictionary<string, FenceLevelDocument[]> levels, string[] exposed) =>
    [
        .. from node in layout.Nodes
           where exposed.Contains(node) || layout.IsInTopology(node)
           from level in levels[node]
           group (Node: node, Level: level) by (level.Level, string.Join(' ', level.Devices)) into alike
           select new FenceTopologyEntry
           {
               Targets = new FenceTargetsDocument { Names = [.. alike.Select(each => each.Node)] },
               Level = alike.Key.Level,
               Devices = alike.First().Level.Devices,
           },
    ];

    private bool IsInForce(IReadOnlyList<FenceTopologyEntry> topology) =>
        FencingFields.AreEqual(FencingFields.Of(_topology), FencingFields.Of(topology));

    private void Put(IReadOnlyList<FenceTopologyEntry> topology)
    {
        if (!IsInForce(topology))
        {
            _steps.Add(new FencingStep.PutTopology(topology));
            _topology = topology;
        }
    }

    private void Write(IEnumerable<string> devices, HashSet<string> held) => _steps.AddRange(devices.Select(name =>
        new FencingStep.PutDevice(name, held.Contains(name) ? _new.Devices[name] with { Disabled = true } : _new.Devices[name])));

    private void Relabel(IEnumerable<string> nodes) =>
        _steps.AddRange(nodes.Select(node => new FencingStep.ChangeNode(node, new NodeProperties(null, _new.Labels[node]))));

    private void Remove() => _steps.AddRange(_removed.Select(name => new FencingStep.RemoveDevice(name)));
}
