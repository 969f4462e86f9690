using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Which devices make which level of which target.</summary>
internal static class FenceTopologyEndpoints
{
    private const string Example = """{"who":"your name","levels":[{"targets":{"names":["n2"]},"level":1,"devices":["bmc-n2"]},{"targets":{"pattern":"n.*"},"level":2,"devices":["pdu-a","pdu-b"]}]}""";

    public static void MapFenceTopology(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/fencing/topology", GetAsync)
            .WithName("getFenceTopology").WithTags("fencing")
            .WithSummary("The fence devices in each target's fencing levels")
            .WithDescription("The configured topology, and each node's levels as they result from it and from the devices. The ETag is the version.");
        routes.MapPut("/v1/fencing/topology", PutAsync)
            .WithName("putFenceTopology").WithTags("fencing")
            .WithSummary("Replace the topology")
            .WithDescription("Replaces all entries. A listed target uses only these levels; any other target uses its devices' "
                + "own levels. With If-Match or 'basedOn' it is refused if another change came first.")
            .Accepts<FenceTopologyRequest>("application/json")
            .Submits(ProblemKinds.ChangedMeanwhile)
            .WithMetadata(new RequestHeaderMetadata("If-Match", "The expected current version, in quotes; * for any."));
    }

    private static async Task<Ok<FenceTopologyDocument>> GetAsync(HttpResponse response, ICluster cluster, FenceEngine engine, CancellationToken cancellation)
    {
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        response.Headers.ETag = EntityVersions.Tag(view.Topology.Version);
        return TypedResults.Ok(Of(view, engine));
    }

    private static async Task<Ok<FenceTopologyDocument>> PutAsync(
        HttpRequest request, HttpResponse response, ICluster cluster, FenceEngine engine, ClusterWriter writer, CancellationToken cancellation)
    {
        FenceTopologyRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.FenceTopologyRequest, Example).ConfigureAwait(false);
        var change = new TopologyConfigure { Who = RequestBody.Who(body.Who) };
        IReadOnlyList<FenceTopologyEntry> entries = body.Levels ?? throw Problems.InvalidBody($"'levels' is missing. List all levels, or [] for none, e.g. {Example}.");
        FencingView view = await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false);
        for (int at = 0; at < entries.Count; at++)
        {
            change.Levels.Add(Checked(entries[at], at, view));
        }

        if (EntityVersions.BasedOn(request, body.BasedOn) is { } version)
        {
            if (version != view.Topology.Version)
            {
                throw Problems.ChangedMeanwhile("The fencing topology", version, view.Topology.Version, view.Topology.Who);
            }

            change.BasedOn = version;
        }

        try
        {
            await writer.SubmitAsync("Changing the fencing topology", new Command { TopologyConfigure = change }, cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Conflict && change.HasBasedOn)
        {
            KnownTopology now = (await cluster.ReadFencingAsync(cancellation).ConfigureAwait(false)).Topology;
            throw Problems.ChangedMeanwhile("The fencing topology", change.BasedOn, now.Version, now.Who);
        }

        view = await writer.After.ReadFencingAsync(cancellation).ConfigureAwait(false);
        response.Headers.ETag = EntityVersions.Tag(view.Topology.Version);
        return TypedResults.Ok(Of(view, engine));
    }

    private static TopologyLevel Checked(FenceTopologyEntry? entry, int at, FencingView view)
    {
        string where = $"levels[{at}]";
        if (entry is not { Targets: not null, Devices.Count: > 0 } || entry.Devices.Any(device => device is null))
        {
            throw Problems.InvalidBody($"'{where}' names no targets or no devices. Write both, e.g. {Example}.");
        }

        if (entry.Level is not (>= 1 and <= 9))
        {
            throw Problems.InvalidBody($"'{where}.level' is {entry.Level?.ToString(System.Globalization.CultureInfo.InvariantCulture) ?? "missing"}. Levels go from 1 to 9.");
        }

        if (entry.Devices.FirstOrDefault(device => view.FindDevice(device) is null) is { } unknown)
        {
            throw Problems.InvalidBody(
                $"'{where}.devices' names '{Problems.Shown(unknown)}', which is not a cluster-wide fence device. Configure it first; the devices are "
                + $"{(view.Devices.Count == 0 ? "none" : string.Join(", ", view.Devices.Select(device => device.Config.Name)))}.");
        }

        var level = new TopologyLevel { Targets = DeviceForms.Selector(DeviceSpecRules.Whole(entry.Targets)), Level = entry.Level.Value };
        level.Devices.AddRange(entry.Devices);
        return level;
    }

    public static FenceTopologyDocument Of(FencingView view, FenceEngine engine) => new(
        view.Topology.Version,
        DocumentMap.Optional(view.Topology.Who),
        DocumentMap.OptionalTime(view.Topology.ChangedAtUnixMs),
        [
            .. view.Topology.Levels.Select(level => new FenceTopologyEntry { Targets = DeviceForms.Targets(level.Targets), Level = level.Level, Devices = [.. level.Devices] }),
        ],
        [.. view.Targets.Select(target => Of(target, engine))]);

    private static FenceTargetLevels Of(KnownTarget target, FenceEngine engine) => target.IsOfCluster
        ? new FenceTargetLevels(target.Node.Name, FenceDeviceSource.Cluster, [.. target.Levels.Select(level => new FenceLevelDocument(level.Number, level.Devices))])
        : new FenceTargetLevels(
            target.Node.Name,
            FenceDeviceSource.File,
            [
                .. engine.FileDevices.Levels(target.Node.Name).Select(level => new FenceLevelDocument(
                    level, [.. engine.FileDevices.For(target.Node.Name, level).Select(device => device.Name)])),
            ]);
}
