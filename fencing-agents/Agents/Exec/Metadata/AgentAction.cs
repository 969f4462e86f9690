namespace Cluster.Fencing.Exec.Metadata;

/// <summary>An action that an agent offers.</summary>
/// <param name="Name">Its word for it.</param>
/// <param name="OnTarget">Whether the target itself must run it.</param>
/// <param name="Automatic">Whether it must be run for a node that joins.</param>
internal sealed record AgentAction(string Name, bool OnTarget, bool Automatic);
