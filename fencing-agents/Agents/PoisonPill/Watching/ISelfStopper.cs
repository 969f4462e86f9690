namespace Cluster.Fencing.PoisonPill;

/// <summary>Stops this machine at once, without asking or saving anything.</summary>
public interface ISelfStopper
{
    /// <summary>Stops it. May return, if the machine does not obey: then its watchdog, which is not petted any more, stops it.</summary>
    /// <param name="action">Whether to reset it or to switch it off.</param>
    void Stop(PillAction action);
}
