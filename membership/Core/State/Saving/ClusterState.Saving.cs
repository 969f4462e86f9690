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
        _nodes.Save(saved);
        Drills.Save(saved.Nodes);
        _groups.Save(saved);
        _keys.Save(saved);
        _holds.Save(saved);
        _devices.Save(saved);

        // What comes after the requests of before, which are only copied.
        SavedState rest = new()
        {
            Settings = _settings.Save(),
            Voters = _voters.Save(),
            Archive = Archive,
        };
        _tokens.Save(rest);
        _cuts.Save(rest);
        _assembly.Save(rest);
        _nodes.SaveRemoved(rest);
        return Join([saved.ToByteArray(), .. _requests.Save(), rest.ToByteArray(), Founding.ToSaved(), .. _ledger.Save()]);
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
        if (saved.FeatureLevel > _context.UnderstoodLevel)
        {
            throw new FeatureLevelException(saved.FeatureLevel, _context.UnderstoodLevel);
        }

        Invariant.Check(saved.AppliedIndex == through.Value, "a snapshot holds the state as of its own index");
        _nodes.Restore(saved);
        _voters.Restore(saved, configuration);
        _assembly.Restore(saved);
        _tokens.Restore(saved);
        _revocations.Restore(saved);
        _holds.Restore(saved);
        Drills.Restore(saved.Nodes);
        _settings.Restore(saved.Settings);
        _features.SetLevel(saved.FeatureLevel);
        _context.Restore(through, new Epoch(saved.Epoch), Founding.In(bytes));
        _devices.Restore(saved);
        _ledger.Restore(saved);
        _groups.Restore(saved);
        _cuts.Restore(saved);
        _services.Restore(saved);
        _keys.Restore(saved);
        _requests.Restore(saved);
        _archive.KeepFor(saved.Archive);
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
    /// The events, the forgotten groups and the services come last. In one step: large blocks of memory cost more than what is
    /// written to them.
    /// </summary>
    private byte[] Join(List<byte[]> pieces)
    {
        SavedState tail = _groups.Forgotten.Save();
        _services.Save(tail);
        _revocations.Save(tail);
        int tailBytes = tail.CalculateSize();
        byte[] all = new byte[pieces.Sum(piece => (long)piece.Length) + Events.SavedBytes + tailBytes];
        int at = 0;
        foreach (byte[] piece in pieces)
        {
            piece.CopyTo(all, at);
            at += piece.Length;
        }

        Events.SaveTo(all.AsSpan(at..^tailBytes));
        tail.WriteTo(all.AsSpan(^tailBytes..));
        return all;
    }
}
