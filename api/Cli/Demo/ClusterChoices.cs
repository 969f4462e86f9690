using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo;

/// <summary>The options that <c>demo</c> and <c>demo up</c> share.</summary>
internal sealed record ClusterChoices(string Timing, TimeSpan? Tolerance, string Engine, bool AnonymousAdmin)
{
    /// <summary>Every local user reaches a loopback port, and an admin can have the daemons run fence agents.</summary>
    public LocalClusterOptions In(string folder) => new()
    {
        Folder = folder,
        Timing = Timing,
        Tolerance = Tolerance,
        Engine = Engine,
        AnonymousRole = AnonymousAdmin ? "admin" : "viewer",
    };
}
