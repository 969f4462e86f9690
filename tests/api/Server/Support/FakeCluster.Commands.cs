using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Settings;
using Cluster.Consensus;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Api.Server.Tests.Support;

/// <content>
/// A real <see cref="ClusterState"/> decides every command. It is restored from the documents that the test has arranged, and
/// they are updated from it. Groups, attempts, readiness and events stay as arranged.
/// </content>
internal sealed partial class FakeCluster
{
    // The state after the last command, for what tests do not arrange.
    private SavedState _saved = new();

    /// <summary>The events that the state has emitted for the accepted commands.</summary>
    public List<ClusterEvent> Caused { get; } = [];

    public CommandOutcome Apply(Command command)
    {
        lock (_gate)
        {
            ClusterState state = RestoreState(IndexFor(command) - 1);
            CommandOutcome outcome = state.Try(command, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            if (outcome.Accepted)
            {
                Caused.AddRange(Enumerable.Range(0, state.Events.Count).Select(at => state.Events[at]));
                Show(state);
            }

            return outcome;
        }
    }

    // Ids and versions are log indexes. Each kind has a range of its own, so that a test can predict them.
    private ulong IndexFor(Command command) => command switch
    {
        { DrillOpen: not null } => NextDrillId,
        { DeviceConfigure: not null } or { DeviceRemove: not null } or { TopologyConfigure: not null } => ++_version,
        { ServiceWrite: not null } or { ServiceReport: not null } or { GroupJoin: not null } => ++_version,
        _ => _nextId,
    };

    private ClusterState RestoreState(ulong index)
    {
        NodeDocument[] voters = [.. Nodes.Where(node => node.Voting)];
        SavedState saved = new()
        {
            AppliedIndex = index,
            FeatureLevel = FeatureLevel == 0 ? FeatureLevels.Understood : FeatureLevel,
            Nodes = { Nodes.Select(node => SavedDocuments.Of(node, Drills)) },
            Voters = new() { Voters = { voters.Select(node => node.Id) }, Votes = { voters.Select(node => (uint)node.Votes) } },
            Operations = { _operations.Select(operation => SavedDocuments.Of(operation, Numbers)) },
            Tokens = { Tokens.Select(SavedDocuments.Of) },
            Devices = { Devices.Values.Select(SavedDocuments.Of) },
            Settings = SavedDocuments.Of(Settings[^1]),
            Topology = _saved.Topology,
            IdempotencyKeys = { _saved.IdempotencyKeys },
            RemovedNodes = { _saved.RemovedNodes },
            Services = { _saved.Services },
            Revocations = { _saved.Revocations },
            Groups = { _saved.Groups },
        };
        ClusterState state = new([new ConfiguredNode(new NodeId(1), "n1")]) { IsCopy = true, Engine = Engine.Traits() };
        state.Restore(saved.ToByteArray(), new LogIndex(index));
        return state;
    }

    private void Show(ClusterState state)
    {
        _saved = SavedState.Parser.ParseFrom(state.Save());
        Nodes = [.. state.Nodes.Select(Shown)];
        Tokens = [.. state.Tokens.Select(KnownToken.Of)];
        Drills.AddRange(state.Drills.All.Skip(Drills.Count));
        _operations =
        [
            .. state.Operations.Select(operation => OperationProjection.Of(operation, state) with
            {
                Attempts = _operations.Find(each => each.Id == operation.Id.Value)?.Attempts ?? [],
            }),
        ];
        _nextId = _operations is [.., var last] ? last.Id + 1 : _nextId;

        FenceTopology topology = state.Topology;
        Topology = new KnownTopology([.. topology.Entries], topology.Version, topology.Who, topology.ChangedAtUnixMs);
        Devices.Clear();
        foreach (FenceDeviceRecord device in topology.Devices)
        {
            Devices.Add(device.Name, new KnownDevice(device.Config, device.Version, device.Who, device.ChangedAtUnixMs));
        }

        SettingsRecord settings = state.Settings;
        if (settings.Version != Settings[^1].Version)
        {
            Settings.Add(
                new SettingsView(settings.Version, settings.Values, settings.Given, settings.Who, settings.ChangedAtUnixMs));
        }

        // Wait-for-all is a duty of the node, outside the state.
        if (_saved.Events.Any(each => each.ClusterAssembled is not null))
        {
            (Missing, Quorate) = ([], true);
        }
    }

    private NodeDocument Shown(NodeRecord record)
    {
        NodeDocument arranged = Nodes.Find(node => node.Id == record.Id.Value)
            ?? Node(record.Id.Value, record.Name, NodeState.Absent) with { Voting = false };
        return arranged with
        {
            State = DocumentMap.Of(record.State),
            Incarnation = record.Incarnation.Value,
            Evidence = DocumentMap.Of(record.Evidence),
            ConfirmedBy = DocumentMap.Optional(record.ConfirmedBy),
            Addresses = [.. record.Addresses],
            Votes = record.Votes,
            Arbiter = record.IsArbiter,
            Maintenance = record.IsMaintained,
            MaintenancePending = record.IsMaintenancePending ? true : null,
            Draining = record.IsDraining,
            Labels = record.Labels.ToDictionary(),
            Version = NodeTag.Of(record.Version),
        };
    }

    // A version is a hash of values that the test may have changed since the last command.
    private static NodeDocument Versioned(NodeDocument node)
    {
        NodeRecord record = new(new NodeId(node.Id), node.Name);
        SavedForms.Restore(SavedDocuments.Of(node, []), record);
        return node with { Version = NodeTag.Of(record.Version) };
    }
}
