using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership;

/// <content>The state as bytes, for snapshots of the log.</content>
public sealed partial class ClusterState
{
    /// <summary>
    /// Everything that later commands can depend on and everything that subscribers can ask for, as of <see cref="AppliedIndex"/>. Equal states give
    /// equal bytes.
    /// </summary>
    public byte[] Save()
    {
        SavedState saved = new()
        {
            AppliedIndex = AppliedIndex.Value,
            FeatureLevel = FeatureLevel,
            Epoch = Epoch.Value,
            EventsDroppedThrough = SavedForms.Of(Events.DroppedThrough),
            LastEvent = SavedForms.Of(Events.Last),
        };
        foreach (NodeRecord node in _nodes.Values)
        {
            saved.Nodes.Add(SavedForms.Of(node));
        }

        foreach (GroupRecord group in _groups.Values)
        {
            saved.Groups.Add(SavedForms.Of(group));
        }

        foreach (string key in _keyOrder)
        {
            KeyedRequest request = _keys[key];
            saved.IdempotencyKeys.Add(new SavedKey
            {
                Key = key,
                Node = request.Node,
                Kind = request.Kind,
                Reason = request.Reason,
                Operation = request.Operation.Value,
            });
        }

        SaveFencing(saved);

        // What comes after the requests of before, which are only copied.
        SavedState rest = new()
        {
            Settings = SaveSettings(),
            Voters = FeatureLevel < FeatureLevels.Membership ? null : SavedForms.Of(Configuration),
            Archive = Archive,
        };
        foreach (TokenRecord token in _tokens.Values)
        {
            rest.Tokens.Add(SavedForms.Of(token));
        }

        rest.Assembled.AddRange(_assembled);
        foreach (NodeId removed in _removed)
        {
            rest.RemovedNodes.Add(removed.Value);
        }

        return Join([saved.ToByteArray(), .. _requests.Save(), rest.ToByteArray(), Founding.ToSaved(), .. SaveOperations()]);
    }

    /// <summary>
    /// Becomes the saved state; nothing of what was before remains. Records of nodes stay the same objects; all other records are new ones.
    /// </summary>
    /// <param name="bytes">What <see cref="Save"/> gave, here or on another node.</param>
    /// <param name="through">The log index that the snapshot stands for.</param>
    /// <param name="configuration">The engine's configuration as of there, of which states of older builds know nothing; null for what the state says.</param>
    /// <exception cref="FeatureLevelException">The state is of a feature level that this build does not understand.</exception>
    /// <exception cref="InvalidOperationException">The bytes are no state as of that index, or one of a cluster with other nodes.</exception>
    internal void Restore(ReadOnlyMemory<byte> bytes, LogIndex through, ClusterConfiguration? configuration = null)
    {
        SavedState saved = Parse(bytes);
        if (saved.FeatureLevel > _understood)
        {
            throw new FeatureLevelException(saved.FeatureLevel, _understood);
        }

        Invariant.Check(saved.AppliedIndex == through.Value, "a snapshot holds the state as of its own index");
        if (saved.FeatureLevel < FeatureLevels.Membership)
        {
            RestoreConfiguredNodes(saved);
        }
        else
        {
            RestoreNodes(saved);
        }

        PeersVersion++;
        Configuration = configuration
            ?? (saved.Voters is null ? new ClusterConfiguration(_nodes.Keys) : SavedForms.ToConfiguration(saved.Voters));
        _assembled.Clear();
        _assembled.UnionWith(saved.Assembled);
        RestoreTokens(saved);
        RestoreFencing(saved);
        RestoreSettings(saved.Settings);
        AppliedIndex = through;
        FeatureLevel = saved.FeatureLevel;
        Founding = Founding.In(bytes);
        Epoch = new Epoch(saved.Epoch);
        RestoreOperations(saved);
        _groups.Clear();
        foreach (SavedGroup group in saved.Groups)
        {
            _groups.Add(group.Name, SavedForms.ToGroup(group));
        }

        _keys.Clear();
        _keyOrder.Clear();
        foreach (SavedKey key in saved.IdempotencyKeys)
        {
            RememberKey(key.Key, new KeyedRequest(key.Node, key.Kind, key.Reason, new OperationId(key.Operation)));
        }

        _requests.Restore(saved);
        KeepFor(saved.Archive);
        Events.Restore(saved.Events, SavedForms.ToPosition(saved.EventsDroppedThrough), SavedForms.ToPosition(saved.LastEvent));
    }

    private static SavedState Parse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return SavedState.Parser.ParseFrom(bytes.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidOperationException(
                $"can't restore a snapshot of {bytes.Length} bytes: it holds no cluster state ({e.Message}); "
                + "run the release that wrote it, or let this node start with an empty data folder under a new node number", e);
        }
    }

    /// <summary>
    /// The snapshot's list takes the place of every other. A node keeps its record where it keeps its number and name, and what this node's own configuration says of
    /// its addresses.
    /// </summary>
    private void RestoreNodes(SavedState saved)
    {
        Dictionary<NodeId, NodeRecord> before = _nodes.Values.ToDictionary(node => node.Id);
        _nodes.Clear();
        foreach (SavedNode form in saved.Nodes)
        {
            NodeId id = new(form.Id);
            NodeRecord? known = before.GetValueOrDefault(id);
            NodeRecord node = known?.Name == form.Name ? known : new NodeRecord(id, form.Name);
            SavedForms.Restore(form, node);
            _nodes.Add(id, node);
        }

        _removed.Clear();
        foreach (uint removed in saved.RemovedNodes)
        {
            _removed.Add(new NodeId(removed));
        }
    }

    private void RestoreTokens(SavedState saved)
    {
        _tokens.Clear();
        foreach (SavedToken token in saved.Tokens)
        {
            _tokens.Add(token.Id, SavedForms.ToToken(token));
        }
    }

    /// <summary>
    /// Before <see cref="FeatureLevels.Membership"/> the list of nodes is the configuration's. What the snapshot knows of a node that is not configured here any more is left out if it is over and
    /// done with; else this daemon would silently forget somebody for whom others wait.
    /// </summary>
    private void RestoreConfiguredNodes(SavedState saved)
    {
        foreach (NodeRecord node in _nodes.Values)
        {
            SavedForms.Restore(new SavedNode { FeatureLevel = FeatureLevels.First, IsFounder = true }, node);
        }

        foreach (SavedNode form in saved.Nodes)
        {
            bool configured = _nodes.TryGetValue(new NodeId(form.Id), out NodeRecord? node);
            if (configured && node!.Name != form.Name)
            {
                throw new InvalidOperationException(
                    $"node {form.Id} is configured as {node.Name}, but the cluster's state knows it as {form.Name}; give all nodes the same configuration");
            }

            if (!configured && (form.State is SavedLifeState.NodeUp or SavedLifeState.NodeDown || IsWaitedFor(form.Id, saved)))
            {
                throw new InvalidOperationException(
                    $"the cluster's state has node {form.Id} ({form.Name}) with an incarnation that has not ended, but it is not configured here; "
                    + "add it to the list of nodes, and take it out again only after it has left or is fenced");
            }

            if (configured)
            {
                SavedForms.Restore(form, node!);
                node!.IsFounder = true;
            }
        }
    }

    private static bool IsWaitedFor(uint node, SavedState saved)
    {
        foreach (SavedOperation operation in saved.Operations)
        {
            if (operation.Node == node && operation.Phase != SavedFencePhase.FenceClosed)
            {
                return true;
            }
        }

        foreach (SavedGroup group in saved.Groups)
        {
            foreach (SavedDeparted departed in group.Departed)
            {
                if (departed.Member.Node == node && !departed.Clean)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private void SaveFencing(SavedState saved)
    {
        saved.FencesInWindow.AddRange(_fencesInWindow);
        saved.Devices.AddRange(Topology.Devices.Select(SavedFencing.Of));
        saved.Topology = SavedFencing.Of(Topology);
        saved.Paths.AddRange(_paths.All.Select(SavedFencing.Of));
        Drills.Save(saved.Nodes);
    }

    /// <summary>After the nodes: what is derived from both is made here.</summary>
    private void RestoreFencing(SavedState saved)
    {
        _fencesInWindow.Clear();
        _fencesInWindow.UnionWith(saved.FencesInWindow);
        Drills.Restore(saved.Nodes);
        Topology.Clear();
        _paths.Clear();
        foreach (SavedDevice device in saved.Devices)
        {
            Topology.Put(SavedFencing.ToDevice(device));
        }

        if (saved.Topology is { } topology)
        {
            Topology.Replace([.. topology.Levels], topology.Version, topology.Who, topology.ChangedAtUnixMs);
        }

        foreach (SavedPath path in saved.Paths)
        {
            NodeRecord? target = FindNode(path.Path.Target);
            Invariant.Check(target is not null, "a path that was saved leads to a node that was saved");
            _paths.Put(SavedFencing.ToPath(path, target!.Id));
        }

        DeriveReadiness();
    }

    private void RestoreOperations(SavedState saved)
    {
        _operations.Clear();
        _openOperations.Clear();
        foreach (SavedOperation form in saved.Operations)
        {
            FenceOperation operation = SavedOperations.ToOperation(form);
            _operations.Add(operation.Id.Value, operation);
            if (operation.Phase != FencePhase.Closed)
            {
                _openOperations.Add(operation.Id.Value, operation);
            }
        }
    }

    private List<byte[]> SaveOperations()
    {
        List<byte[]> all = new(_operations.Count);
        foreach (FenceOperation operation in _operations.Values)
        {
            all.Add(operation.Saved ?? SavedElement.Of(SavedState.OperationsFieldNumber, SavedOperations.Of(operation)));
            if (operation.Phase == FencePhase.Closed)
            {
                // Nothing about it changes any more.
                operation.Saved = all[^1];
            }
        }

        return all;
    }

    /// <summary>The events come last. In one step: large blocks of memory cost more than what is written to them.</summary>
    private byte[] Join(List<byte[]> pieces)
    {
        byte[] all = new byte[pieces.Sum(piece => (long)piece.Length) + Events.SavedBytes];
        int at = 0;
        foreach (byte[] piece in pieces)
        {
            piece.CopyTo(all, at);
            at += piece.Length;
        }

        Events.SaveTo(all.AsSpan(at));
        return all;
    }
}
