using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Tells callers who they are.</summary>
internal static class CallerEndpoints
{
    public static void MapCaller(this IEndpointRouteBuilder routes) => routes.MapGet("/v1/me", GetAsync)
        .WithName("getCaller").WithTags("access")
        .WithSummary("The caller's identity and role")
        .WithDescription("Shows whether a token or certificate is valid, and which operations it permits.");

    private static async Task<Ok<CallerDocument>> GetAsync(HttpContext context, CallerReader callers)
    {
        Caller caller = await callers.ReadAsync(context).ConfigureAwait(false);
        return TypedResults.Ok(new CallerDocument(
            caller.Name.Length == 0 ? null : caller.Name,
            caller.Role ?? throw AccessProblems.TokenNeeded(context.Request, ApiRole.Viewer)));
    }
}
