using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership.Tests;

public sealed class RevocationTests
{
    private const long Now = 1_700_000_000;

    private readonly StateDriver _driver = new() { AtUnixMs = Now * 1000 };

    public RevocationTests() => _driver.AllJoinAtNewestLevel();

    [Fact]
    public void A_revocation_never_costs_the_quorum()
    {
        Assert.True(Revoke("n3").Accepted);
        Assert.Contains("no quorum", Revoke("n2").Detail, StringComparison.Ordinal);

        // It has stayed up, so it uses another certificate.
        _driver.AtUnixMs += 120_000;
        Assert.True(Revoke("n2").Accepted);

        _driver.Down(2);
        _driver.AtUnixMs += 120_000;
        Assert.False(Revoke("n1").Accepted);
        Assert.True(Revoke("n2").Accepted);
    }

    [Theory]
    [InlineData(true, Now, false)]
    [InlineData(true, Now + 1, true)]
    [InlineData(false, Now, true)]
    public void A_removed_node_needs_a_new_certificate(bool revokes, long issued, bool isAdmitted)
    {
        AddAndRemove(_driver, revokes);

        Assert.Equal(isAdmitted, Admit(issued).Accepted);
    }

    [Fact]
    public void A_successor_gets_in_with_a_certificate_from_before_the_removal_and_older_ones_stay_revoked()
    {
        AddAndRemove(_driver, revokes: true);

        Assert.True(Admit(issued: null).Accepted);
        Assert.Empty(_driver.State.Revocations);
        Assert.True(Admit(Now - 5).Accepted);

        Assert.False(Admit(Now - 6).Accepted);
        Assert.Equal(Now - 6, Assert.Single(_driver.Copy().Revocations).IssuedThroughUnixS);
    }

    [Fact]
    public void Admitting_a_name_does_not_undo_a_requested_revocation()
    {
        AddAndRemove(_driver, revokes: true);
        Revoke("n4");

        Assert.True(Admit(issued: null).Accepted);
        Assert.False(Admit(Now).Accepted);
    }

    [Fact]
    public void Beside_older_builds_a_removal_revokes_nothing()
    {
        StateDriver older = new StateDriver().AtMembershipLevel();
        older.AllJoin();

        AddAndRemove(older, revokes: true);

        Assert.Empty(older.State.Revocations);
    }

    [Fact]
    public void Tokens_are_revoked_with_those_that_they_issued()
    {
        foreach ((string id, string who) in new[] { ("a", "b"), ("b", "ann (eve)"), ("c", "eve (ann)"), ("d", "steve") })
        {
            TokenIssue issue = new() { Id = id, Who = who, SecretSha256 = ByteString.CopyFrom(new byte[32]) };
            Assert.True(_driver.Apply(new Command { TokenIssue = issue }).Accepted);
        }

        _driver.Apply(new Command { CertificateRevoke = new() { Name = "eve", Who = "ann", RevokesTokens = true } });

        Assert.Equal(["a", "b"], _driver.State.Tokens.Where(token => token.IsRevoked).Select(token => token.Id));
    }

    private static void AddAndRemove(StateDriver driver, bool revokes)
    {
        driver.Add(4);
        Assert.True(driver.Apply(new Command { NodeRemove = new() { Node = 4, Who = "ann", Revokes = revokes } }).Accepted);
    }

    private CommandOutcome Revoke(string node) =>
        _driver.Apply(new Command { CertificateRevoke = new() { IsNode = true, Name = node, Who = "ann" } });

    private CommandOutcome Admit(long? issued) => _driver.Apply(new Command
    {
        NodeAdd = new()
        {
            Name = "n4",
            Who = "ann",
            Addresses = { "10.0.0.4:7001" },
            CertificateKey = issued is null ? "" : new string('a', 64),
            CertificateIssuedUnixS = issued ?? 0,
        },
    });
}
