using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>One lock space on this node: its states in the kernel and in the group. Either may outlast the other.</summary>
internal sealed class Space(string name)
{
    public string Name => name;

    public KernelUse Use { get; set; }

    public bool IsGfs2 { get; set; }

    /// <summary>The last write to its control file was a start.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>The kernel may hold an answer for the next event, and then does not wait after its offline event.</summary>
    public bool IsAnsweredAhead { get; set; }

    /// <summary>When the unanswered event is answered at the latest.</summary>
    public MonotonicTime AnswerBy { get; set; }

    /// <summary>During a release: other kernels may still run with this one as a member.</summary>
    public bool HasRunningPeers { get; set; }

    public MonotonicTime LeftAt { get; set; }

    public MonotonicTime StartedAt { get; private set; }

    public long Starts { get; private set; }

    /// <summary>What configfs holds, by node id.</summary>
    public SortedDictionary<uint, Peer> Nodes { get; } = [];

    /// <summary>The generation that configfs describes, until the next stop.</summary>
    public Generation? Configured { get; set; }

    /// <summary>All members have stopped for that generation.</summary>
    public bool IsReady { get; set; }

    /// <summary>By node id, the departed members whose journals the next recovery must have replayed.</summary>
    public SortedDictionary<uint, Peer> Withdrawn { get; } = [];

    /// <summary>The withdrawn member of which the kernel can't be told yet, so that it is not started.</summary>
    public Peer? HeldFor { get; set; }

    public GroupStage Stage { get; set; }

    /// <summary>This node may have a member in the group, which only an adoption can continue or end.</summary>
    public bool HasMember { get; set; }

    /// <summary>No user is left of that member. A later mount needs a new one: the other kernels remember this one.</summary>
    public bool IsAbandoned { get; set; }

    public uint LeaveValue { get; set; }

    public MemberId Member { get; set; }

    /// <summary>The newest generation that was started with this member.</summary>
    public Generation Generation { get; set; }

    public MonotonicTime AdoptAt { get; set; } = MonotonicTime.DistantPast;

    /// <summary>Why the last adoption was refused; null if it was not.</summary>
    public string? Refusal { get; set; }

    /// <summary>Why the group last stopped without a member, until its next generation.</summary>
    public string? Departure { get; set; }

    /// <summary>What keeps it stopped, for operators.</summary>
    public string WaitsFor => Stage switch
    {
        _ when Refusal is not null => $"an unmount or a reboot of this node ({Refusal})",
        _ when HeldFor is { } peer => $"a reboot or the fencing of {peer.Name}, whose file system may have withdrawn: "
            + "until then this kernel would not replay its journal",
        GroupStage.In when Departure is not null => $"fencing ({Departure})",
        GroupStage.In when Configured is null => "the group's next generation, which needs failed members to be fenced",
        GroupStage.In => "the other members to stop",
        _ => "clusterd, which needs quorum and this node to be up",
    };

    public void Stop(List<Effect> effects)
    {
        if (IsRunning)
        {
            effects.Add(new KernelEffect.Stop(name));
        }

        MarkStopped();
    }

    /// <summary>For a lock space whose control file must not be written any more.</summary>
    public void MarkStopped() => (IsRunning, Configured, IsReady, HeldFor) = (false, null, false, null);

    public void Start(MonotonicTime now, List<Effect> effects)
    {
        effects.Add(new KernelEffect.Start(name));
        (IsRunning, StartedAt) = (true, now);
        Starts++;
        Withdrawn.Clear();
    }

    public SpaceRecord ToRecord() => new(name, Use, [.. Nodes.Values], LeaveValue, IsAnsweredAhead, [.. Withdrawn.Values]);
}
