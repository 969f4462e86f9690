using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo.Gfs2;

/// <summary>The guests of <c>demo --gfs2</c>. Only <see cref="GuestTool"/> has an implementation.</summary>
internal interface IDemoGuests
{
    /// <summary>Null if the guests can boot; else what is missing, and how to get it.</summary>
    string? Missing();

    /// <summary>Boots them with the folder, tolerance, engine and anonymous role of <paramref name="chosen"/>.</summary>
    Task<ISharedFileSystem> BootAsync(LocalClusterOptions chosen, TextWriter output, CancellationToken cancellation);
}
