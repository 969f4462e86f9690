using Cluster.Membership;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Recovery;

/// <summary>What is in a backup, for people who want to know whether it is the one they need.</summary>
public sealed record BackupContents
{
    /// <summary>Which founding of the cluster it is of; 0 for the first.</summary>
    public required ulong Founding { get; init; }

    /// <summary>The feature level that the cluster had reached.</summary>
    public required uint FeatureLevel { get; init; }

    /// <summary>The nodes, by number.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    /// <summary>Those of them that voted.</summary>
    public required IReadOnlyList<string> Voters { get; init; }

    /// <summary>The version of the settings; 0 when there were none.</summary>
    public required ulong SettingsVersion { get; init; }

    /// <summary>The fence devices.</summary>
    public required IReadOnlyList<string> Devices { get; init; }

    /// <summary>How many tokens; of each only a hash.</summary>
    public required int Tokens { get; init; }

    /// <summary>The groups.</summary>
    public required IReadOnlyList<string> Groups { get; init; }

    /// <summary>How many operations of the fence ledger.</summary>
    public required int FenceOperations { get; init; }

    /// <summary>How many events.</summary>
    public required int Events { get; init; }

    /// <summary>Looks at what a backup holds, even one of a later release, which this one can't restore.</summary>
    /// <exception cref="RecoveryException">It holds no cluster state.</exception>
    public static BackupContents Of(Backup backup)
    {
        SavedState state = ParseAnyLevel(backup.State);
        return new BackupContents
        {
            Founding = Membership.Founding.In(backup.State).Number,
            FeatureLevel = state.FeatureLevel,
            Nodes = [.. state.Nodes.Select(node => node.Name)],
            Voters = [.. state.Nodes.Where(node => state.Voters is null ? node.IsFounder : state.Voters.Voters.Contains(node.Id)).Select(node => node.Name)],
            SettingsVersion = state.Settings?.Version ?? 0,
            Devices = [.. state.Devices.Select(device => device.Config.Name)],
            Tokens = state.Tokens.Count,
            Groups = [.. state.Groups.Select(group => group.Name)],
            FenceOperations = state.Operations.Count,
            Events = state.Events.Count,
        };
    }

    private static SavedState ParseAnyLevel(ReadOnlyMemory<byte> state)
    {
        try
        {
            return SavedState.Parser.ParseFrom(state.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new RecoveryException("the file is intact, but holds no cluster state; another program made it", e);
        }
    }

    /// <summary>The state of a backup that is to be restored.</summary>
    /// <exception cref="RecoveryException">It is not what a release up to this one writes.</exception>
    public static SavedState Parse(ReadOnlyMemory<byte> state)
    {
        SavedState saved = ParseAnyLevel(state);
        return saved.FeatureLevel <= FeatureLevels.Understood
            ? saved
            : throw new RecoveryException(
                $"the cluster ran at feature level {saved.FeatureLevel}, and this release supports {FeatureLevels.Understood}: use the release that the cluster ran");
    }
}
