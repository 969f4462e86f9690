using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Telemetry;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>What the answering daemon logs.</summary>
internal static class LogLevelEndpoints
{
    private const int MostMinutes = 24 * 60;

    public static void MapLogLevel(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/log-level", GetAsync)
            .WithName("getLogLevel").WithTags("logs")
            .WithSummary("The answering node's log level")
            .WithDescription("Each node has its own level: send the request to the node in question.");
        routes.MapPut("/v1/log-level", ChangeAsync)
            .WithMetadata(WhoHeader.Metadata)
            .WithName("changeLogLevel").WithTags("logs")
            .Takes(ApiRole.Operator)
            .WithSummary("Change the answering node's log level")
            .WithDescription("Takes effect immediately, without a restart, and also works without quorum. With 'minutes' it reverts to the configured level automatically.")
            .Accepts<LogLevelRequest>("application/json")
            .AnswersProblems(ProblemKinds.InvalidBody);
    }

    private static async Task<Ok<LogLevelDocument>> GetAsync(ICluster cluster, LogLevelSwitch levels, CancellationToken cancellation) =>
        TypedResults.Ok(Of(await NodeAsync(cluster, cancellation).ConfigureAwait(false), levels.Configured, levels.Present));

    private static async Task<Ok<LogLevelDocument>> ChangeAsync(
        HttpRequest request,
        ICluster cluster,
        LogLevelSwitch levels,
        ClusterWriter writer,
        CancellationToken cancellation)
    {
        LogLevelRequest body = await RequestBody.ReadAsync(request, ApiJson.Default.LogLevelRequest, """{"level":"debug","minutes":10}""").ConfigureAwait(false);
        if (body.Level is not { } level)
        {
            throw Problems.InvalidBody("'level' is missing. Give the minimum log level: trace, debug, information, warning, error or critical.");
        }

        if (body.Minutes is < 1 or > MostMinutes)
        {
            throw Problems.InvalidBody($"'minutes' is {body.Minutes}; it may be 1 to {MostMinutes}. Omit it to keep the level until the daemon restarts.");
        }

        TimeSpan? period = body.Minutes is { } minutes ? TimeSpan.FromMinutes(minutes) : null;
        string node = await NodeAsync(cluster, cancellation).ConfigureAwait(false);
        writer.Who = WhoHeader.Signed(request);
        string what = $"Changing the log level to {level.ToString().ToLowerInvariant()}";
        LogLevelChoice choice = writer.IsDry
            ? new LogLevelChoice((LogLevel)level, DateTimeOffset.UtcNow + period)
            : levels.Change((LogLevel)level, period);
        await writer.RecordAsync("log-level", what, node).ConfigureAwait(false);
        return TypedResults.Ok(Of(node, levels.Configured, choice));
    }

    private static async Task<string> NodeAsync(ICluster cluster, CancellationToken cancellation) => (await cluster.ReadAsync(cancellation).ConfigureAwait(false)).AnsweredBy;

    private static LogLevelDocument Of(string node, LogLevel configured, LogLevelChoice choice) =>
        new(node, (LogThreshold)choice.Level, (LogThreshold)configured, choice.Until?.UtcDateTime);
}
