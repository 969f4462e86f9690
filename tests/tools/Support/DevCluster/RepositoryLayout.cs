namespace Cluster.Tests.DevCluster;

/// <summary>Where the built programs are.</summary>
public static class RepositoryLayout
{
    /// <summary>A folder with programs as they are shipped (<c>packaging/programs.sh</c>), which are used in place of those built for development; null when there is none.</summary>
    public static string? Shipped => ProgramPaths.Shipped;

    /// <summary>The folder into which <c>./cluster test</c> has built the packages; null if a test has to build its own.</summary>
    public static string? Packages =>
        Environment.GetEnvironmentVariable("CLUSTER_PACKAGES") is { Length: > 0 } folder ? folder : null;

    /// <summary>The folder of <c>Cluster.sln</c>.</summary>
    public static string Root => ProgramPaths.Checkout
        ?? throw new DirectoryNotFoundException($"no Cluster.sln above {AppContext.BaseDirectory}; run from a checkout");

    /// <summary>Debug or Release: the configuration this program was built in.</summary>
    public static string Configuration => ProgramPaths.Configuration;

    /// <summary>A built program.</summary>
    /// <exception cref="FileNotFoundException">It was not built.</exception>
    public static string Program(string project, string name) => ProgramPaths.Find(project, name);
}
