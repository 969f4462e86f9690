using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using Microsoft.AspNetCore.Http.HttpResults;
using TokenLineage = Cluster.Membership.TokenLineage;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Revoked certificates.</summary>
internal static class RevocationEndpoints
{
    private const int KeyDigits = 64;

    public static void MapRevocations(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/revocations", RevokeAsync)
            .WithName("revokeCertificate").WithTags("joining")
            .WithSummary("Revoke certificates of a node, a user or a gRPC client")
            .WithDescription("All nodes refuse them, also on open connections. A running node that uses one is cut off and "
                + "fenced. The request is refused if the cluster needs that node for its quorum. It can't be undone.")
            .Accepts<RevocationRequest>("application/json")
            .Submits(ProblemKinds.Conflict);
        routes.MapGet("/v1/revocations", ListAsync)
            .WithName("listRevocations").WithTags("joining")
            .Takes(ApiRole.Admin)
            .WithSummary("The revoked certificates")
            .WithDescription("Ordered by the holder's name.");
    }

    /// <summary>Certificates count time in seconds, and one that is issued after the response must be valid.</summary>
    public static Task PassSecondAsync(ClusterWriter writer, CancellationToken cancellation) =>
        writer.IsDry ? Task.CompletedTask : Task.Delay(1010 - DateTimeOffset.UtcNow.Millisecond, cancellation);

    private static async Task<Ok<RevocationResult>> RevokeAsync(
        HttpRequest request, ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        RevocationRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.RevocationRequest, """{"who":"your name","user":"eve"}""").ConfigureAwait(false);
        var revoke = new CertificateRevoke
        {
            Who = RequestBody.Who(body.Who),
            IsNode = body.Node is not null,
            Name = body.Node ?? body.User ?? "",
            Key = body.Key?.ToLowerInvariant() ?? "",
            RevokesTokens = body.RevokeTokens ?? false,
            IssuedThroughUnixS = DateTimeOffset.UtcNow.ToUnixTimeSeconds(),
        };
        if (body is { Node: not null, User: not null } || !PeerName.IsName(revoke.Name))
        {
            throw Problems.InvalidBody($"Give either 'node' or 'user', with a name of {PeerName.NameRule}.");
        }

        if (body.Key is { } key && (key.Length != KeyDigits || !key.All(char.IsAsciiHexDigit)))
        {
            throw Problems.InvalidBody($"'key' is no SHA-256. Write {KeyDigits} hexadecimal digits, or omit it.");
        }

        string[] before = await ValidTokensAsync(revoke, cluster, cancellation).ConfigureAwait(false);
        string also = revoke.RevokesTokens && before.Length > 0 ? $", and the tokens {string.Join(", ", before)}" : "";
        (writer.Who, writer.Node) = (revoke.Who, body.Node);
        await writer.SubmitAsync(
            $"Revoking {(body.Key is null ? "the certificates" : $"the key {revoke.Key}")} of "
                + $"{(revoke.IsNode ? "node" : "user")} {revoke.Name}{also}",
            new Command { CertificateRevoke = revoke },
            cancellation).ConfigureAwait(false);
        string[] after = await ValidTokensAsync(revoke, writer.After, cancellation).ConfigureAwait(false);
        await (body.Key is null ? PassSecondAsync(writer, cancellation) : Task.CompletedTask).ConfigureAwait(false);
        return TypedResults.Ok(new RevocationResult([.. before.Except(after)], after));
    }

    private static async Task<string[]> ValidTokensAsync(
        CertificateRevoke revoke, ICluster cluster, CancellationToken cancellation)
    {
        IReadOnlyList<KnownToken> tokens = revoke.IsNode ? [] : await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false);
        IReadOnlyList<string> issued = TokenLineage.Of(revoke.Name, [.. tokens.Select(token => (token.Id, token.Who))]);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return [.. tokens.Where(token => token.State(now) == TokenState.Good).Select(token => token.Id).Intersect(issued)];
    }

    private static async Task<Ok<RevocationPage>> ListAsync(
        ICluster cluster, [AsParameters] PageQuery page, CancellationToken cancellation)
    {
        IReadOnlyList<Revocation> all = await cluster.ReadRevocationsAsync(cancellation).ConfigureAwait(false);
        (IReadOnlyList<Revocation> shown, string? next) = page.Cut(all, "revocations", PlaceOf);
        return TypedResults.Ok(new RevocationPage([.. shown.Select(Document)], next));
    }

    private static string PlaceOf(Revocation entry) => $"{entry.Name},{entry.IsNode},{entry.Cause},{entry.Key}";

    private static RevocationDocument Document(Revocation entry) => new()
    {
        Node = entry.IsNode ? entry.Name : null,
        User = entry.IsNode ? null : entry.Name,
        Key = entry.Key.Length > 0 ? entry.Key : null,
        IssuedThrough = entry.Key.Length > 0 ? null : DocumentMap.Time(entry.IssuedThroughUnixS * 1000),
        ByRemoval = entry.Cause != RevocationCause.Requested,
        Who = entry.Who,
        RevokedAt = DocumentMap.Time(entry.AtUnixMs),
    };
}
