namespace Cluster.Locks.Hosting;

/// <summary>One reason to keep a registration, such as a session of its process. See <see cref="Registrations"/>.</summary>
internal sealed class HolderTicket(Registration name)
{
    public Registration Name => name;

    /// <summary>The daemon has registered the process, or that has failed. Only then may the ticket be returned.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>Why the registration has failed; null otherwise.</summary>
    public string? Problem { get; set; }

    public bool IsRegistered => IsAnswered && Problem is null;

    /// <summary>Its session holds nothing, and calls <see cref="Registrations.Wake"/> before it requests a lock.</summary>
    public bool IsIdle { get; set; }

    /// <summary>Its session has ended, but still holds locks.</summary>
    public bool IsEvicted { get; set; }

    /// <summary>The restored session that gets a new protector by this registration; null for any other ticket.</summary>
    public RecordedSession? Protects { get; set; }
}
