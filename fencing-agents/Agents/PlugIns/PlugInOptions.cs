namespace Cluster.Fencing.PlugIns;

/// <summary>How plug-ins of others are run.</summary>
/// <param name="Folder">Where they are.</param>
public sealed record PlugInOptions(string Folder)
{
    /// <summary>The name of the program that loads them.</summary>
    public const string ProgramName = "clusterd-plugins";

    /// <summary>The program; beside the daemon's own if nothing else is said.</summary>
    public string Program { get; init; } = Path.Combine(AppContext.BaseDirectory, ProgramName);

    /// <summary>How long loading may take.</summary>
    public TimeSpan LoadLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a plug-in may take to make an agent, which reaches no device. Whoever wants one waits, and others with it.</summary>
    public TimeSpan MakeLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a plug-in may take to end what was cancelled or has run out of time, before its process is ended.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
