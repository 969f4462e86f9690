using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Hosting;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Warnings are not in the cluster's document: their figures would change its ETag, and they ask the disk.</summary>
internal static class WarningEndpoints
{
    public static void MapWarnings(this IEndpointRouteBuilder routes) => routes.MapGet("/v1/warnings", GetWarningsAsync)
        .WithName("listWarnings").WithTags("cluster")
        .WithSummary("Signs of coming trouble on the answering node")
        .WithDescription("Disk space and speed, pauses, late lease renewals, expiring certificates and plain links. They do not "
            + "change the health status. Each node reports only its own.");

    public static async Task<Ok<WarningList>> GetWarningsAsync(
        ICluster cluster, ApiCredentials credentials, CancellationToken cancellation)
    {
        var (node, readings, timing) = await cluster.ReadMachineAsync(cancellation).ConfigureAwait(false);
        IReadOnlyList<WarningDocument> warnings = MachineWarnings.Of(
            node, readings, (timing.Lease, timing.Tolerance), credentials.Certificate?.NotAfter, DateTimeOffset.UtcNow);
        return TypedResults.Ok(new WarningList(warnings) { VirtualMachine = readings.IsVirtual });
    }
}
