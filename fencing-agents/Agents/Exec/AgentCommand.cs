namespace Cluster.Fencing.Exec;

/// <summary>One run of a program: what it is started with.</summary>
/// <param name="Executable">Its path.</param>
/// <param name="Input">What it reads on standard input.</param>
internal sealed record AgentCommand(string Executable, string Input)
{
    /// <summary>Its arguments, which everybody on this machine can read: never a secret.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>What is put into its environment beside a path and a locale.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    // Not the generated one: input and environment hold secrets.
    public override string ToString() => Executable;
}
