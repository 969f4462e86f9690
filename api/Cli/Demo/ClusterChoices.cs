using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Api.Cli.Demo;

/// <summary>The options that <c>demo</c> and <c>demo up</c> share.</summary>
internal sealed record ClusterChoices(string Timing, string Engine, bool AnonymousAdmin)
{
    /// <summary>Every local user reaches a loopback port, and an admin can have the daemons run fence agents.</summary>
    public LocalClusterOptions In(string folder) =>
        new() { Folder = folder, Timing = Timing, Engine = Engine, AnonymousRole = AnonymousAdmin ? "admin" : "viewer" };

    /// <summary>Guests keep the timing that holds under emulation.</summary>
    public GuestClusterOptions InGuests(string folder, string kernel) => new()
    {
        Folder = folder,
        Kernels = [kernel, kernel, kernel],
        SharedDiskMiB = 256,
        Engine = Engine,
        AnonymousRole = In(folder).AnonymousRole,
        WithLockd = true,
        WithWorkload = true,
    };
}
