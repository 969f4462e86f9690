using System.Net;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Http;
using Cluster.Client.Processes;
using Microsoft.AspNetCore.Connections.Features;

namespace Cluster.Api.Server.Access;

/// <summary>
/// Finds out who sent a request: the bearer of an access token or of a user's certificate; whoever may open the Unix socket, which its file's mode decides; otherwise nobody in particular, who may
/// do what <c>api.anonymous</c> says.
/// </summary>
internal sealed class CallerReader(ICluster cluster, ApiConfiguration api, ClientAuthorities authorities)
{
    private const string Bearer = "Bearer ";

    /// <exception cref="ProblemException">A token was shown that is not good.</exception>
    public async ValueTask<Caller> ReadAsync(HttpContext context)
    {
        string origin = Origin(context);
        string? shown = context.Request.Headers.Authorization;
        if (!string.IsNullOrEmpty(shown))
        {
            KnownToken token = await TokenAsync(shown, context.RequestAborted).ConfigureAwait(false);
            return new Caller(token.Id, token.Role, origin);
        }

        if (context.Request.IsHttps && authorities.Find(context.Connection.ClientCertificate) is { } user)
        {
            return new Caller(user.Name, user.Role, origin);
        }

        return new Caller("", IsLocal(context) ? ApiRole.Admin : api.Anonymous, origin);
    }

    /// <summary>Whoever sends what everybody may: only whence it comes is known.</summary>
    public static Caller Anybody(HttpContext context) => new("", null, Origin(context));

    /// <summary>A request by the Unix socket has no addresses.</summary>
    private static bool IsLocal(HttpContext context) => context.Connection.LocalIpAddress is null;

    private static string Origin(HttpContext context)
    {
        if (!IsLocal(context))
        {
            return new IPEndPoint(context.Connection.RemoteIpAddress ?? IPAddress.None, context.Connection.RemotePort).ToString();
        }

        return context.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket ? $"uid {PeerCredentials.Of(socket).User} by the Unix socket" : "the Unix socket";
    }

    /// <summary>A token that is not known and a wrong secret are answered alike.</summary>
    private async Task<KnownToken> TokenAsync(string shown, CancellationToken cancellation)
    {
        SecretToken? token = shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? SecretToken.TryParse(shown[Bearer.Length..]) : null;
        if (token is null)
        {
            throw AccessProblems.NotAuthenticated("The Authorization header is not 'Bearer ID.SECRET'. Send an access token as 'clusterctl token issue --role' showed it.");
        }

        if (KnownToken.Find(await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false), token) is not { } known)
        {
            throw AccessProblems.NotAuthenticated("The token is not one of this cluster's, or its secret is wrong. Ask an admin for a new one: clusterctl token issue --role.");
        }

        return (known.Role, known.State(DateTimeOffset.UtcNow)) switch
        {
            (null, _) => throw AccessProblems.NotAuthenticated($"The token {known.Id} is for adding nodes, not for using the API. Ask an admin for an access token: clusterctl token issue --role."),
            (_, TokenState.Good) => known,
            (_, TokenState.Revoked) => throw AccessProblems.NotAuthenticated($"The token {known.Id} was revoked. Ask an admin for a new one."),
            _ => throw AccessProblems.NotAuthenticated($"The token {known.Id} has expired. Ask an admin for a new one."),
        };
    }
}
