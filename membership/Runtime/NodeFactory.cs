using System.Security.Cryptography;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Loop;

namespace Cluster.Runtime;

/// <summary>Makes the pure core from the settings of the daemon.</summary>
internal static class NodeFactory
{
    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";

    /// <summary>A number that no other life of any daemon has.</summary>
    public static ulong DrawNonce() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    /// <summary>Makes the node over what storage found.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="founders">The nodes that the cluster began with; see <see cref="FoundersFile"/>.</param>
    /// <param name="stored">The timing to begin with; see <see cref="TimingStore"/>.</param>
    /// <param name="nonce">Tells this life from every other.</param>
    /// <param name="recovered">What storage found.</param>
    /// <param name="now">The time.</param>
    /// <param name="wallClockMs">Unix milliseconds.</param>
    /// <param name="inbox">Of the loop that will run the node.</param>
    /// <param name="resumes">See <see cref="MembershipOptions.Resumes"/>.</param>
    /// <param name="point">See <see cref="MembershipOptions.RestartPoint"/>.</param>
    public static ClusterNode Make(
        NodeRuntimeOptions options,
        IReadOnlyList<ConfiguredNode> founders,
        StoredTiming stored,
        ulong nonce,
        RecoveredLog recovered,
        MonotonicTime now,
        long wallClockMs,
        Inbox inbox,
        Incarnation resumes = default,
        RestartPoint? point = null)
    {
        MembershipTiming timing = stored.Timing;
        var raft = new RaftOptions
        {
            Self = options.Self,
            Voters = [.. founders.Select(node => node.Id)],
            AsksFounders = true,
            RecognisesRollbacks = true,
            AbsentVoters = options.AbsentFounders,
            HeartbeatInterval = timing.HeartbeatInterval,
            ElectionTimeoutMin = timing.ElectionTimeoutMin,
            ElectionTimeoutMax = timing.ElectionTimeoutMax,
            NewcomerPatience = stored.Patience,
            ClockRateBound = timing.ClockRateBound,
            CommitNoticeDelay = NodeRuntimeOptions.CommitNoticeDelay,
            TrailingEntries = options.TrailingEntries,
            MaxSnapshotBytes = options.Compaction.MostStateBytes,
            Seed = DrawNonce(),
        };
        var membership = new MembershipOptions
        {
            Self = options.Self,
            Nodes = founders,
            Name = options.Own.Name,
            ApiUrl = options.ApiUrl,
            Kubelet = options.Kubelet,
            ServiceTimeout = options.ServiceTimeout,
            HasWorkload = options.HasWorkload,
            Releasers = options.Releasers,
            ReleaseWait = options.ReleaseWait,
            Nonce = nonce,
            Resumes = resumes,
            RestartPoint = point,
            BootId = BootIdOf(options),
            Identities = options.Identities,
            Timing = options.Timing,
            StoredTiming = stored,
            Fencing = options.Fencing,
            Quorum = options.Quorum,
            Arbiters = options.Arbiters,
            Groups = options.Groups,
            Limits = options.Limits,
            Compaction = options.Compaction,
            FeatureLevel = options.FeatureLevel,
            SelfFencing = options.SelfFencing,
            IsGuarded = options.IsGuarded,
        };
        return new ClusterNode(membership, EngineFactory.Make(options.Engine, raft, recovered, now, inbox), now, wallClockMs);
    }

    /// <summary>Identifies this boot of the machine.</summary>
    public static string BootIdOf(NodeRuntimeOptions options) => options.BootId ?? File.ReadAllText(BootIdPath).Trim();
}
