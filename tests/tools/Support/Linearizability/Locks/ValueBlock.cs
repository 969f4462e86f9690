namespace Cluster.Linearizability.Locks;

/// <summary>The value block of a resource as a caller saw it.</summary>
/// <param name="Contents">What was in it; empty when nothing was ever written.</param>
/// <param name="IsValid">False: the newest contents may be lost, and these are older ones or none.</param>
public readonly record struct ValueBlock(string Contents, bool IsValid = true)
{
    /// <summary>That of a resource that has just come into being.</summary>
    public static readonly ValueBlock Fresh = new("");

    /// <inheritdoc/>
    public override string ToString() => IsValid ? $"'{Contents}'" : "a value that is not valid";
}
