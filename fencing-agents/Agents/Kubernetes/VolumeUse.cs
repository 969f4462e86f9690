namespace Cluster.Fencing.Kubernetes;

/// <summary>One way in which a node reaches storage.</summary>
/// <param name="Name">Identifies it in messages and from one attempt to the next. Has no comma.</param>
/// <param name="Objection">Why a detach would not end that access; null when it would, or when nothing is shared.</param>
internal readonly record struct VolumeUse(string Name, string? Objection);
