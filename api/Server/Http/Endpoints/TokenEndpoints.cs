using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Joining;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using Google.Protobuf;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Cluster.Api.Server.Http.Endpoints;

/// <summary>Join tokens, whose bearers may add nodes, and access tokens, whose bearers may use the API.</summary>
internal static class TokenEndpoints
{
    private const int ShortestSeconds = 60;
    private const int LongestSeconds = 31_536_000;
    private const int DefaultSeconds = 3600;
    private const uint MostUses = 1000;

    public static void MapTokens(this IEndpointRouteBuilder routes)
    {
        routes.MapPost("/v1/tokens", IssueAsync)
            .WithName("issueToken").WithTags("joining")
            .WithSummary("Issue a join token or an access token")
            .WithDescription("The token appears only in this response: the cluster stores a hash of its secret.")
            .Accepts<TokenRequest>("application/json")
            .Submits(ProblemKinds.Conflict, ProblemKinds.IdempotencyKeyReused)
            .WithMetadata(new RequestHeaderMetadata(
                "Idempotency-Key",
                "1 to 128 visible ASCII characters that identify this request. Each key yields one join token. Its secret is returned only once, so a repeated request is refused with the token's id."));
        routes.MapGet("/v1/tokens", ListAsync)
            .WithName("listTokens").WithTags("joining")
            .Takes(ApiRole.Admin)
            .WithSummary("All tokens, without their secrets")
            .WithDescription("Ordered by id. Unusable tokens are dropped when there are very many.");
        routes.MapDelete("/v1/tokens/{id}", RevokeAsync)
            .WithName("revokeToken").WithTags("joining")
            .WithSummary("Revoke a token")
            .WithDescription("Nodes that joined with it remain members.")
            .Submits(ProblemKinds.UnknownToken);
    }

    private static async Task<Created<IssuedToken>> IssueAsync(
        HttpRequest request, ICluster cluster, ClusterWriter writer, JoinMaterial material, CancellationToken cancellation)
    {
        TokenRequest body = await RequestBody.ReadAsync(
            request, ApiJson.Default.TokenRequest, """{"who":"your name","validForSeconds":3600,"uses":1}""").ConfigureAwait(false);
        string key = QueryValues.IdempotencyKey(request.Headers["Idempotency-Key"]);
        string who = RequestBody.Who(body.Who);
        int seconds = body.ValidForSeconds ?? DefaultSeconds;
        if (seconds is < ShortestSeconds or > LongestSeconds)
        {
            throw Problems.InvalidBody($"'validForSeconds' is {seconds}. Write {ShortestSeconds} to {LongestSeconds}.");
        }

        CheckKind(body);
        uint uses = body.Uses ?? (body.Role is null ? 1U : 0U);
        if (uses > MostUses)
        {
            throw Problems.InvalidBody($"'uses' is {uses}. Write 1 to {MostUses}, or 0 for any number.");
        }

        SecretToken token;
        try
        {
            token = body.Role is not null ? SecretToken.Draw(fingerprint: null) with { Id = body.Name! }
                : key.Length == 0 ? SecretToken.Draw(material.Fingerprint())
                : SecretToken.Draw(material.Fingerprint()) with { Id = IdOf(key) };
        }
        catch (CertificateException error)
        {
            throw Problems.Fault($"The CA's certificate can't be read, so a join token can't include its fingerprint: {error.Message}. See peerTls.ca in the configuration.");
        }

        var issue = new TokenIssue
        {
            Id = token.Id,
            SecretSha256 = ByteString.CopyFrom(token.SecretHash()),
            ExpiresAtUnixMs = DateTimeOffset.UtcNow.AddSeconds(seconds).ToUnixTimeMilliseconds(),
            Uses = uses,
            Who = who,
            Role = DocumentMap.Of(body.Role),
        };
        try
        {
            await writer.SubmitAsync(
                body.Role is { } role ? $"Issuing the access token {token.Id} (role {AccessProblems.Word(role)})" : $"Issuing the join token {token.Id}",
                new Command { TokenIssue = issue },
                cancellation).ConfigureAwait(false);
        }
        catch (ProblemException problem) when (problem.Type == ProblemTypes.Conflict && key.Length > 0 && body.Role is null)
        {
            IReadOnlyList<KnownToken> known = await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false);
            throw known.All(each => each.Id != token.Id) ? problem : new ProblemException(
                ProblemKinds.IdempotencyKeyReused,
                $"Join token {token.Id} was already issued for this Idempotency-Key, and its secret is returned only once. Nothing was done. "
                    + "If that response was lost, revoke the token and retry with a new key.");
        }

        TokenDocument document = await FindAsync(token.Id, writer.After, cancellation).ConfigureAwait(false);

        // After a dry run the secret would open nothing: nobody is to be left with one that looks good.
        return TypedResults.Created($"/v1/tokens/{token.Id}", new IssuedToken(writer.IsDry ? $"{token.Id}.DRY-RUN" : token.Text(), document));
    }

    /// <summary>The same key makes the same name, and a name is given once.</summary>
    private static string IdOf(string key) => $"t{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(key)).AsSpan(0, 8))}";

    private static void CheckKind(TokenRequest body)
    {
        if (body.Role is null && body.Name is not null)
        {
            throw Problems.InvalidBody("'name' is given without 'role'. A join token has no name; for an access token, add its role: viewer, operator, admin.");
        }

        if (body.Role is not null && !PeerName.IsName(body.Name ?? ""))
        {
            throw Problems.InvalidBody($"'name' is missing or invalid. Give the access token's owner: {PeerName.NameRule}.");
        }

        if (body.Role is not null && body.Uses is not null)
        {
            throw Problems.InvalidBody("'uses' is given with 'role'. An access token has no usage limit: omit 'uses'.");
        }
    }

    private static async Task<Ok<TokenList>> ListAsync(ICluster cluster, [AsParameters] PageQuery page, CancellationToken cancellation)
    {
        (IReadOnlyList<KnownToken> tokens, string? next) = page.Cut(await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false), "tokens", token => token.Id);
        return TypedResults.Ok(new TokenList([.. tokens.Select(token => token.Document(DateTimeOffset.UtcNow))], next));
    }

    private static async Task<Ok<TokenDocument>> RevokeAsync(
        [Description("The token's id.")] string id,
        [Description("Who revokes it. Required.")] string? who,
        ICluster cluster, ClusterWriter writer, CancellationToken cancellation)
    {
        string revoker = RequestBody.Who(who);
        TokenDocument token = await FindAsync(id, cluster, cancellation).ConfigureAwait(false);
        await writer.SubmitAsync(
            $"Revoking the token {token.Id}",
            new Command { TokenRevoke = new TokenRevoke { Id = token.Id, Who = revoker } },
            cancellation).ConfigureAwait(false);
        return TypedResults.Ok(await FindAsync(id, writer.After, cancellation).ConfigureAwait(false));
    }

    private static async Task<TokenDocument> FindAsync(string id, ICluster cluster, CancellationToken cancellation)
    {
        IReadOnlyList<KnownToken> tokens = await cluster.ReadTokensAsync(cancellation).ConfigureAwait(false);
        return tokens.FirstOrDefault(token => token.Id == id)?.Document(DateTimeOffset.UtcNow) ?? throw Problems.UnknownToken(id);
    }
}
