using Cluster.Api.Contract;

namespace Cluster.Api.Server.Access;

/// <summary>Which role an endpoint takes.</summary>
/// <param name="Role">The least that will do; null: it is open to everybody.</param>
internal sealed record RoleNeeded(ApiRole? Role)
{
    /// <summary>Which requests take an admin all the same; null for none.</summary>
    public Func<HttpRequest, bool>? AdminWhen { get; init; }

    /// <summary>What one request takes.</summary>
    public static ApiRole? Of(Endpoint endpoint, HttpRequest request) =>
        endpoint.Metadata.GetMetadata<RoleNeeded>()?.AdminWhen?.Invoke(request) == true ? ApiRole.Admin : Of(endpoint, request.Method);

    /// <summary>What an endpoint takes that says nothing: reading takes a viewer, anything else an admin.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="method">The request's method.</param>
    public static ApiRole? Of(Endpoint endpoint, string method) => Of(endpoint.Metadata, method);

    /// <inheritdoc cref="Of(Endpoint, string)"/>
    /// <param name="metadata">What the endpoint says of itself.</param>
    /// <param name="method">The request's method.</param>
    public static ApiRole? Of(IEnumerable<object> metadata, string method) => metadata.OfType<RoleNeeded>().LastOrDefault() is { } said
        ? said.Role
        : HttpMethods.IsGet(method) || HttpMethods.IsHead(method) ? ApiRole.Viewer : ApiRole.Admin;
}

/// <summary>Lets endpoints say it.</summary>
internal static class RoleNeededExtensions
{
    /// <summary>Callers need this role or a higher one; for some requests, those of <paramref name="adminWhen"/>, the highest.</summary>
    public static RouteHandlerBuilder Takes(this RouteHandlerBuilder endpoint, ApiRole role, Func<HttpRequest, bool>? adminWhen = null) =>
        endpoint.WithMetadata(new RoleNeeded(role) { AdminWhen = adminWhen });

    /// <summary>Everybody may call it.</summary>
    public static RouteHandlerBuilder IsOpen(this RouteHandlerBuilder endpoint) => endpoint.WithMetadata(new RoleNeeded(Role: null));
}
