using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;

namespace Cluster.Api.Server.Http;

/// <summary>Answers a request that fits no operation with 404, 405 or 415, whatever the caller's role.</summary>
/// <remarks>
/// For a wrong method or media type, routing selects a stand-in endpoint without metadata. Later middleware would take that for
/// an operation that names no role, and demand an admin. Past this point every request has a real operation.
/// </remarks>
internal sealed class RouteGuard(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        Endpoint? endpoint = context.GetEndpoint();
        if (endpoint is not RouteEndpoint)
        {
            return RefuseAsync(context, endpoint?.RequestDelegate);
        }

        // Routing lets a body without any Content-Type through.
        bool hasBody = context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true;
        return hasBody && endpoint.Metadata.GetMetadata<IAcceptsMetadata>() is not null && !context.Request.HasJsonContentType()
            ? throw Problems.UnsupportedMediaType(context.Request.ContentType)
            : next(context);
    }

    /// <summary>Sets the status, from which <see cref="ProblemMiddleware"/> makes the document.</summary>
    private static async Task RefuseAsync(HttpContext context, RequestDelegate? standIn)
    {
        if (standIn is null)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        await standIn(context).ConfigureAwait(false);
        if (context.Response.StatusCode == StatusCodes.Status415UnsupportedMediaType)
        {
            throw Problems.UnsupportedMediaType(context.Request.ContentType);
        }
    }
}
