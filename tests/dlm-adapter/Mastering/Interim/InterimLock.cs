namespace Cluster.Locks.Mastering.Tests.Interim;

/// <summary>A lock as its user knows it.</summary>
internal sealed class InterimLock(string name, InterimLock? parent = null, LockRange? range = null)
{
    public string Name => name;

    public InterimLock? Parent => parent;

    public LockRange? Range => range;

    public string Path => parent is null ? name : $"{parent.Path}/{name}";

    public LockId Id { get; set; }

    public FencingToken Token { get; set; }

    public LockMode? Held { get; set; }

    public LockMode? Asked { get; set; }

    public LockMode Relied => Held is { } held ? LockCompatibility.WhileConverting(held, Asked ?? held) : LockMode.NL;

    public bool Excludes(InterimLock other) => other != this
        && !LockCompatibility.AreCompatible(Relied, other.Relied)
        && Path == other.Path
        && (Range ?? LockRange.Whole).Overlaps(other.Range ?? LockRange.Whole);
}
