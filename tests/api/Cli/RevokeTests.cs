using Cluster.Api.Cli.Recovery;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Cli.Tests;

public sealed class RevokeTests
{
    [Fact]
    public async Task Revoking_a_user_offers_their_tokens()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        async Task ExpectAsync(string line, int code, string text)
        {
            var terminal = new Terminal(api.Address.ToString());
            Assert.Equal(code, await terminal.RunAsync(line.Split(' ')));
            Assert.Contains(text, terminal.Out + terminal.Error, StringComparison.Ordinal);
        }

        await ExpectAsync("token issue --role admin --name spare --who eve", 0, "spare.");
        await ExpectAsync("pki revoke --who ada --yes", 2, "exactly one");
        await ExpectAsync("pki revoke --user eve --who ada", 2, "--yes");
        await ExpectAsync("pki revoke --user eve --who ada --yes", 0, "still valid: spare");
        await ExpectAsync("pki revoke --user eve --who ada --yes --tokens", 0, "revoked their tokens: spare");
        await ExpectAsync("pki revoked", 0, "user eve");
    }

    [Fact]
    public void A_restore_names_what_it_admits()
    {
        SavedState state = new();
        state.Tokens.Add(new SavedToken { Id = "good", ExpiresAtUnixMs = long.MaxValue });
        state.Tokens.Add(new SavedToken { Id = "gone", ExpiresAtUnixMs = long.MaxValue, Revoked = true });
        state.Tokens.Add(new SavedToken { Id = "expired" });
        state.Revocations.Add(new Revocation { Name = "eve" });

        string warning = RevivedAccess.Warning(state, DateTimeOffset.UtcNow);

        Assert.Contains("valid tokens: good. It keeps revocations for: eve.", warning, StringComparison.Ordinal);
    }
}
