namespace Cluster.Membership;

/// <summary>The words for failed attempts that mean something to the core. All others are the executor's to give; the core only keeps them.</summary>
public static class AttemptFailures
{
    /// <summary>
    /// Nobody was left to report the outcome: the executor was lost, or a human's word came first. It says nothing of the devices, which may have done their work: they are asked once more, at
    /// once, and the attempt is not counted against them.
    /// </summary>
    public const string Unreported = "unknown";

    /// <summary>The devices did not answer in time, and may act yet.</summary>
    public const string TimedOut = "timed-out";

    /// <summary>A device did not answer, or stopped answering.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>A device or its agent reported an error of its own.</summary>
    public const string Device = "device";

    /// <summary>A device accepted the order, and the target was still on when the time ran out.</summary>
    public const string StillOn = "still-on";

    /// <summary>The plug-in broke down with an error of its own. What its device did is not known; but it counts as a failure like any other, or one that always breaks would be asked again at once, for ever.</summary>
    public const string PlugInFault = "plug-in-fault";

    /// <summary>A device has not earned its evidence (S9).</summary>
    public const string Unproven = "unproven";

    /// <summary>A device reported the target as off while the target was running.</summary>
    public const string OffWhileRunning = "off-while-running";

    /// <summary>A shared disk has no reservation. The members are unfenced again, which restores it.</summary>
    public const string NotEnforced = "not-enforced";

    /// <summary>No failure, but the detail of an attempt to switch a node on, or to let it in, that was not waited for, as the node had joined: nobody has said what its devices did.</summary>
    public const string JoinedFirst = "the node joined before the attempt was reported";

    /// <summary>Whether what was ordered may have been done, or be done yet.</summary>
    public static bool IsInDoubt(string failure) => failure is TimedOut or Unreported or PlugInFault;
}
