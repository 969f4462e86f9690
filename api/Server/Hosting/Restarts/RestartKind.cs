namespace Cluster.Api.Server.Hosting;

/// <summary>How a daemon that has ended without leaving is to be followed by the next.</summary>
internal enum RestartKind
{
    /// <summary>It did not announce a restart.</summary>
    None,

    /// <summary>It exits, and its service manager starts the next.</summary>
    ByManager,

    /// <summary>It executes its program again, so that no service manager stops what depends on it.</summary>
    InPlace,
}
