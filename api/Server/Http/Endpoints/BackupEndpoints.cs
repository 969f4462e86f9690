using System.Globalization;
using System.Net.Mime;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Settings;
using Cluster.Recovery;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The replicated state as a file.</summary>
internal static class BackupEndpoints
{
    public static void MapBackup(this IEndpointRouteBuilder routes) => routes.MapGet("/v1/backup", GetBackupAsync)
        .WithName("getBackup").WithTags("cluster")
        .Takes(ApiRole.Admin)
        .WithSummary("Download the whole replicated state as a file")
        .WithDescription("A consistent snapshot of the answering node's state: nodes, settings, fence devices and topology, "
            + "token hashes, the fence ledger, groups and events. A node without quorum returns the state that it has. The last "
            + "32 bytes are a checksum of the rest. 'clusterctl backup' verifies the file, and 'clusterctl restore' creates a "
            + "cluster from it.")
        .Produces<byte[]>(200, MediaTypeNames.Application.Octet);

    private static async Task<IResult> GetBackupAsync(HttpRequest request, ICluster cluster, CancellationToken cancellation)
    {
        StateCopy copy = await cluster.CopyStateAsync(cancellation).ConfigureAwait(false);
        uint level = (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).FeatureLevel;
        var head = new BackupHead(cluster.Name, copy.Node, TimeProvider.System.GetUtcNow(), copy.Index, copy.State.Length)
        {
            MasksLevel = OlderCallers.RefusesBackupAt(level, request.Headers),
        };
        return Results.Stream(
            target => BackupFile.WriteAsync(target, head, copy.State, cancellation),
            MediaTypeNames.Application.Octet,
            string.Create(CultureInfo.InvariantCulture, $"{cluster.Name}-{copy.Index}.backup"));
    }
}
