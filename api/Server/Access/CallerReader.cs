using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Http;
using Cluster.Client.Processes;
using Microsoft.AspNetCore.Connections.Features;
using CertificateIdentity = Cluster.Transport.Security.CertificateIdentity;

namespace Cluster.Api.Server.Access;

/// <summary>
/// Finds out who sent a request: the bearer of an access token or of a user's certificate; whoever may open the Unix socket, which its file's mode decides; otherwise nobody in particular, who may
/// do what <c>api.anonymous</c> says.
/// </summary>
internal sealed class CallerReader(ICluster cluster, ApiConfiguration api, ClientAuthorities authorities)
{
    private const string Bearer = "Bearer ";

    /// <exception cref="ProblemException">A token was shown that is not good.</exception>
    public async ValueTask<Caller> ReadAsync(HttpContext context) =>
        await ProveAsync(context.Request.Headers.Authorization, CertificateOf(context), context.RequestAborted).ConfigureAwait(false) is { } proven
            ? new Caller(proven.Name, proven.Role, Origin(context))
            : new Caller("", IsLocal(context) ? ApiRole.Admin : api.Anonymous, Origin(context));

    /// <summary>Why the request's certificate proves nobody; null if it has none, or a good one.</summary>
    public string? RefusalOfCertificate(HttpContext context)
    {
        _ = authorities.Find(CertificateOf(context), out string? refusal);
        return refusal;
    }

    /// <summary>Ends an answer that has no end of its own when the token or certificate that it was asked with is good no more.</summary>
    /// <param name="context">The request.</param>
    /// <param name="period">How often it is looked.</param>
    /// <param name="answer">Is signalled then. Whoever signals it otherwise ends the looking.</param>
    public async Task EndWithProofAsync(HttpContext context, TimeSpan period, CancellationTokenSource answer)
    {
        string? shown = context.Request.Headers.Authorization;
        X509Certificate2? certificate = CertificateOf(context);
        if (string.IsNullOrEmpty(shown) && authorities.Find(certificate) is null && (api.Anonymous is not null || IsLocal(context)))
        {
            // It needed no proof.
            return;
        }

        try
        {
            do
            {
                await Task.Delay(period, answer.Token).ConfigureAwait(false);
            }
            while (await IsStillProvenAsync(shown, certificate, answer.Token).ConfigureAwait(false));

            await answer.CancelAsync().ConfigureAwait(false);
        }
        catch (Exception error) when (answer.IsCancellationRequested && error is OperationCanceledException or ObjectDisposedException)
        {
            // The answer has ended otherwise.
        }
    }

    /// <summary>Whoever sends what everybody may: only whence it comes is known.</summary>
    public static Caller Anybody(HttpContext context) => new("", null, Origin(context));

    /// <summary>A request by the Unix socket has no addresses.</summary>
    public static bool IsLocal(HttpContext context) => context.Connection.LocalIpAddress is null;

    private static X509Certificate2? CertificateOf(HttpContext context) => context.Request.IsHttps ? context.Connection.ClientCertificate : null;

    /// <returns>Null when nothing is shown that proves anybody.</returns>
    private async ValueTask<(string Name, ApiRole? Role)?> ProveAsync(string? shown, X509Certificate2? certificate, CancellationToken cancellation)
    {
        if (string.IsNullOrEmpty(shown))
        {
            (string Name, ApiRole Role)? user = authorities.Find(certificate);
            if (user is not null && cluster.IsRevoked(CertificateIdentity.Of(certificate)))
            {
                throw AccessProblems.NotAuthenticated(
                    $"This certificate of {user.Value.Name} was revoked. Ask an admin for a new one.");
            }

            return user;
        }

        KnownToken token = await TokenAsync(shown, cancellation).ConfigureAwait(false);
        return (token.Id, token.Role);
    }

    private async Task<bool> IsStillProvenAsync(string? shown, X509Certificate2? certificate, CancellationToken cancellation)
    {
        try
        {
            return await ProveAsync(shown, certificate, cancellation).ConfigureAwait(false) is not null;
        }
        catch (Exception error) when (error is ProblemException or TimeoutException)
        {
            // Also when the node's loop can't say: the reader comes again, and shows what it has then.
            return false;
        }
    }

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
            throw AccessProblems.NotAuthenticated("The Authorization header is not 'Bearer ID.SECRET'. Send the access token exactly as 'clusterctl token issue --role' printed it.");
        }

        if (KnownToken.Find(await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false), token) is not { } known)
        {
            throw AccessProblems.NotAuthenticated("The token is unknown to this cluster, or its secret is wrong. Ask an admin for a new one: clusterctl token issue --role.");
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
