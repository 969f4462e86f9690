namespace Cluster.Fencing;

/// <summary>What an agent is asked to do. There is no "cycle": a reboot is off, observe off, on, and the engine composes it.</summary>
public enum FenceAction
{
    /// <summary>Switch the target off and observe that it is off.</summary>
    Off,

    /// <summary>Switch the target on, or let it in after a cut.</summary>
    /// <remarks>
    /// An agent that cuts off gives this order once, and fails when the order did, whatever the device reports afterwards. The order may yet be carried out and undo a later cut (S3);
    /// the cluster waits for that after a failure only, and tries again itself.
    /// </remarks>
    On,

    /// <summary>Read the target's power state.</summary>
    Status,

    /// <summary>Check without effect on the target that the device is reachable and the credentials are good.</summary>
    Monitor,
}
