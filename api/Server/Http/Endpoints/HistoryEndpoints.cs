using System.ComponentModel;
using System.Globalization;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.History;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>What happened, newest first, for as long as it is known.</summary>
internal static class HistoryEndpoints
{
    private const int MostEntries = 1000;

    /// <summary>How many rows of the archive one request checks at most.</summary>
    public const int MostRows = 10_000;

    /// <summary>The words for evidence.</summary>
    public static readonly string[] EvidenceWords = [.. Enum.GetValues<Evidence>().Where(each => each != Evidence.None).Select(Advice.Word)];

    public static void MapHistory(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/history", GetAsync)
            .WithName("getHistory").WithTags("history")
            .WithSummary("The history, newest first")
            .WithDescription("Events, and fence operations whose events are no longer retained. Read from the PostgreSQL archive if there is one and it responds, else from what the cluster retains; 'source' shows which.")
            .AnswersProblems(ProblemKinds.InvalidParameter, ProblemKinds.ArchiveUnreachable);
        routes.MapGet("/v1/history/check", CheckAsync)
            .WithName("checkHistory").WithTags("history")
            .WithSummary("Verify the archive's integrity")
            .WithDescription("Follows the hash chain, a batch of rows at a time, and reports the first row that was changed, removed or inserted.")
            .AnswersProblems(ProblemKinds.InvalidParameter, ProblemKinds.NoArchive, ProblemKinds.ArchiveUnreachable);
    }

    private static async Task<Ok<HistoryPage>> GetAsync(
        HistoryBook history,
        [Description("Only older entries: the 'next' of the previous page.")] string? cursor,
        [Description("An older name for 'cursor'; used if 'cursor' is omitted.")] string? after,
        [Description("Maximum number of entries, 1 to 1000. Default: 100.")] string? limit,
        [Description("Only entries about this node.")] string? node,
        [Description("Only entries of the fence operation with this id.")] string? operation,
        [Description("Only entries with this evidence, e.g. observed-off.")] string? evidence,
        [Description("Only entries requested, changed or confirmed by a user whose name contains this text.")] string? who,
        [Description("Only entries with this text in one of their values, ignoring case.")] string? text,
        [Description("Only one kind: node, fence, group, settings, service, token, action, or history for the archive's own entries.")] string? kind,
        [Description("Nothing older than this time, e.g. 2026-05-01T14:30:00Z.")] string? from,
        [Description("Nothing newer than this time.")] string? to,
        CancellationToken cancellation)
    {
        var query = new HistoryQuery
        {
            Limit = QueryValues.Number(limit, "limit", 100, 1, MostEntries),
            Before = Given(cursor ?? after) is not { } place ? null
                : HistoryPosition.TryParse(place, out HistoryPosition position) ? position
                : throw NoPlace(cursor, after),
            Node = Given(node),
            Operation = operation is null ? null
                : QueryValues.TryOperation(operation, out ulong id) && id <= long.MaxValue ? (long)id
                : throw Problems.InvalidParameter($"operation={Problems.Shown(operation)} is invalid; use the id of a fence operation, e.g. 1042."),
            Evidence = OneOf(evidence, "evidence", EvidenceWords),
            Who = Given(who),
            Text = Given(text),
            Family = OneOf(kind, "kind", HistoryQuery.Families),
            From = Time(from, "from"),
            To = Time(to, "to"),
        };
        return TypedResults.Ok(await history.ReadAsync(query, cancellation).ConfigureAwait(false));
    }

    private static async Task<Ok<HistoryCheckDocument>> CheckAsync(
        HistoryBook history,
        [Description("Where to continue: the 'next' of the previous response.")] string? cursor,
        [Description("An older name for 'cursor'; used if 'cursor' is omitted.")] string? after,
        [Description("Maximum number of rows, 1 to 10000. Default: 2000.")] string? limit,
        [Description("Accept a break in the hash chain whose cause is known, as the check reported it. It and earlier breaks are not reported as errors.")] string? accept,
        CancellationToken cancellation)
    {
        ChainPlace? place = Given(cursor ?? after) is { } text ? ChainPlace.Parse(text) ?? throw NoPlace(cursor, after) : null;
        ChainPlace? accepted = Given(accept) is not { } note ? null
            : ChainPlace.Parse(note) ?? throw Problems.InvalidParameter($"accept={Problems.Shown(note)} is invalid; use ROW-HASH as reported by a check without 'accept'.");
        return TypedResults.Ok(await history.CheckAsync(place, QueryValues.Number(limit, "limit", 2000, 1, MostRows), accepted, cancellation).ConfigureAwait(false));
    }

    private static ProblemException NoPlace(string? cursor, string? after) => Problems.InvalidParameter(
        $"{(cursor is null ? "after" : "cursor")}={Problems.Shown(cursor ?? after!)} is invalid; pass the 'next' of the previous response, or omit it to start over.");

    /// <summary>No document has a NUL in it, and PostgreSQL takes none in a question.</summary>
    private static string? Given(string? text) => string.IsNullOrEmpty(text) ? null : text.Replace('\0', '\uFFFD');

    private static string? OneOf(string? text, string name, IReadOnlyCollection<string> words) => text is null || words.Contains(text)
        ? text
        : throw Problems.InvalidParameter($"{name}={Problems.Shown(text)} is invalid; use one of: {string.Join(", ", words)}.");

    public static DateTime? Time(string? text, string name) => text is null ? null
        : DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out DateTime time) ? time
        : throw Problems.InvalidParameter($"{name}={Problems.Shown(text)} is not a time; use the form 2026-05-01T14:30:00Z.");
}
