using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Settings;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.AspNetCore.Http.HttpResults;
using Form = Cluster.Membership.Protocol.Settings;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>The settings of the whole cluster: reading, changing, and what changed when.</summary>
internal static class SettingsEndpoints
{
    public static void MapSettings(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/v1/settings", GetAsync)
            .WithName("getSettings").WithTags("settings")
            .WithSummary("The cluster-wide settings")
            .WithDescription("The effective and the explicitly set values, with their version, author and time. The ETag is the version.");
        routes.MapPatch("/v1/settings", ChangeAsync)
            .WithName("changeSettings").WithTags("settings")
            .WithSummary("Change the settings, or preview a change")
            .WithDescription("The resulting settings are validated as a whole, and the response shows the arithmetic. They "
                + "apply on all nodes at once, without a restart. With If-Match or 'basedOn' it is refused if another change "
                + "came first.")
            .Accepts<SettingsChangeRequest>("application/json")
            .Submits(ProblemKinds.InvalidSettings, ProblemKinds.ChangedMeanwhile, ProblemKinds.EngineLimit)
            .WithMetadata(new RequestHeaderMetadata("If-Match", "The expected current version, in quotes."));
        routes.MapGet("/v1/settings/history", HistoryAsync)
            .WithName("getSettingsHistory").WithTags("settings")
            .WithSummary("The retained changes of settings")
            .WithDescription("Oldest first: who changed which values, and when.");
    }

    private static async Task<Ok<SettingsDocument>> GetAsync(HttpResponse response, ICluster cluster, FileSettings file, CancellationToken cancellation)
    {
        (SettingsView view, NodeNumbers nodes) = await cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false);
        response.Headers.ETag = Tag(view.Version);
        SettingsDocument document = OlderCallers.Fit(SettingsMap.Document(view, nodes), response.HttpContext.Request.Headers);
        return TypedResults.Ok(document with { FileDifferences = file.Differences(view, nodes) is [_, ..] found ? found : null });
    }

    private static async Task<Ok<SettingsChangeDocument>> ChangeAsync(
        HttpRequest request,
        ICluster cluster,
        ClusterWriter writer,
        CancellationToken cancellation)
    {
        SettingsChangeRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.SettingsChangeRequest, """{"who":"your name","set":{"timing":{"profile":"fast"}},"reset":["timing.leaseMs"]}""").ConfigureAwait(false);
        string who = RequestBody.Who(body.Who);
        (SettingsView view, NodeNumbers nodes) = await cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false);
        ulong basedOn = BasedOn(request, body) ?? view.Version;
        if (basedOn != view.Version)
        {
            throw Problems.ChangedMeanwhile(basedOn, view.Version, view.Who);
        }

        Form wanted = Wanted(body, view, nodes);
        SettingsView after = view;
        if (!wanted.Equals(view.Given))
        {
            var change = new SettingsChange { BasedOn = basedOn, Settings = wanted, Who = who };
            var command = new Command { SettingsChange = change, RequiredLevel = ToleranceChange.LevelOf(view.Given, wanted) };
            await SubmitAsync(command, cluster, writer, cancellation).ConfigureAwait(false);
            (after, nodes) = await writer.After.ReadSettingsAsync(cancellation).ConfigureAwait(false);
        }

        SettingsDocument document = SettingsMap.Document(after, nodes);
        request.HttpContext.Response.Headers.ETag = Tag(after.Version);
        return TypedResults.Ok(new SettingsChangeDocument(
            writer.IsDry,
            SettingsKeys.Differences(SettingsMap.Document(view, nodes).Values, document.Values),
            OlderCallers.Fit(document, request.Headers)));
    }

    private static async Task SubmitAsync(Command command, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        try
        {
            await writer.SubmitAsync("Changing the settings", command, cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Conflict)
        {
            (SettingsView now, _) = await cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false);
            throw Problems.ChangedMeanwhile(command.SettingsChange.BasedOn, now.Version, now.Who);
        }
    }

    private static Form Wanted(SettingsChangeRequest body, SettingsView view, NodeNumbers nodes)
    {
        if (body.Set is null && body.Reset is not { Count: > 0 })
        {
            throw Problems.InvalidBody("'set' and 'reset' are both missing or empty. Give the settings to change, e.g. {\"set\":{\"timing\":{\"profile\":\"fast\"}}}.");
        }

        SettingsValues given = SettingsKeys.Without(SettingsMap.Given(view.Given, nodes), body.Reset ?? [], out string? unknown);
        if (unknown is not null)
        {
            throw Problems.InvalidBody($"'reset' names '{Problems.Shown(unknown)}', which is not a setting. Use the names from GET /v1/settings, e.g. timing.leaseMs.");
        }

        Form wanted = SettingsMap.Form(SettingsKeys.With(given, body.Set ?? new SettingsValues()), nodes);
        ToleranceChange.FollowProfile(body, view.Given, wanted);
        IReadOnlyList<string> problems = SettingsRules.Validate(wanted);
        return problems.Count == 0 ? wanted : throw Problems.InvalidSettings(string.Join("; ", problems));
    }

    private static async Task<Ok<SettingsHistory>> HistoryAsync(ICluster cluster, [AsParameters] PageQuery page, CancellationToken cancellation)
    {
        (_, NodeNumbers nodes) = await cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false);
        SettingsValues before = SettingsMap.Values(ClusterSettings.Default, "", nodes);
        var entries = new List<SettingsHistoryEntry>();
        foreach (SettingsView view in await cluster.ReadSettingsHistoryAsync(cancellation).ConfigureAwait(false))
        {
            SettingsDocument document = SettingsMap.Document(view, nodes);
            entries.Add(new SettingsHistoryEntry(view.Version, view.Who, document.ChangedAt ?? DateTime.UnixEpoch, SettingsKeys.Differences(before, document.Values)));
            before = document.Values;
        }

        (IReadOnlyList<SettingsHistoryEntry> changes, string? next) = page.Cut(entries, "settings", entry => entry.Version.ToString("D20", CultureInfo.InvariantCulture));
        return TypedResults.Ok(new SettingsHistory(changes, next));
    }

    private static string Tag(ulong version) => string.Create(CultureInfo.InvariantCulture, $"\"{version}\"");

    private static ulong? BasedOn(HttpRequest request, SettingsChangeRequest body)
    {
        string header = request.Headers.IfMatch.ToString();
        if (header.Length == 0)
        {
            return body.BasedOn;
        }

        return ulong.TryParse(header.Trim('"'), NumberStyles.None, CultureInfo.InvariantCulture, out ulong version) && (body.BasedOn ?? version) == version
            ? version
            : throw Problems.InvalidParameter(
                $"If-Match: {Problems.Shown(header)} is invalid; use the version in quotes, as in the ETag of GET /v1/settings; 'basedOn' must match it or be omitted.");
    }
}
