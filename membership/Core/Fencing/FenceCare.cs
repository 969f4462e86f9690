using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>What a leader keeps of one open fence operation during its tenure.</summary>
internal sealed class FenceCare(DutyLog log)
{
    /// <summary>How many attempts were seen to begin.</summary>
    public uint Begun { get; set; }

    /// <summary>How many attempts were seen to end.</summary>
    public uint Ended { get; set; }

    public MonotonicTime BegunAt { get; set; }

    public MonotonicTime NextAt { get; set; }

    public Proposal Proposal { get; } = new(log);
}
