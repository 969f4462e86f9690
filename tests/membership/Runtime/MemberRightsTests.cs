using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Client.Tests;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;

namespace Cluster.Runtime.Tests;

/// <summary>A client of the member socket gets neither an operator's rights nor those of another user.</summary>
public sealed class MemberRightsTests
{
    private const uint UnknownId = 3_000_000_001;

    [Theory]
    [InlineData("""{"topic":"EndSessions","process":4711}""", false)]
    [InlineData(""" {"topic":"EndSessions","process":4711}""", false)]
    [InlineData("""/**/{"topic":"EndSessions","process":4711}""", false)]
    [InlineData("reach 2 7 127.0.0.1:1", true)]
    public async Task An_operators_order_is_refused_as_an_admission_question(string question, bool accepted)
    {
        await using var daemon = new FakeDaemon { Decide = _ => new CommandOutcome(OutcomeCode.Accepted, 1, 7, "") };
        daemon.Grant(5, TimeSpan.FromMinutes(1));
        await using MembershipClient client = await MembershipClient.ConnectAsync(daemon.SocketPath, CancellationToken.None);

        var options = new GroupJoinOptions("g", "127.0.0.1:1") { Admission = question };
        Exception? refusal = await Record.ExceptionAsync(() => client.JoinGroupAsync(options, CancellationToken.None));

        Assert.Equal(accepted, daemon.Commands.Any(command => command.GroupJoin is not null));
        Assert.Equal(accepted ? null : true, refusal?.Message.Contains("must begin with a letter", StringComparison.Ordinal));
    }

    /// <summary>Only root and its group are on every machine.</summary>
    [Theory]
    [InlineData(0u, 0u, 0u)]
    [InlineData(0u, UnknownId, UserDatabase.NoGroup)]
    [InlineData(UnknownId, 0u, UserDatabase.NoGroup)]
    [InlineData(UnknownId, UnknownId, UserDatabase.NoGroup)]
    public void Only_the_group_that_is_named_after_a_members_user_can_be_killed(uint user, uint group, uint killable) =>
        Assert.Equal(killable, MemberRequests.KillableGroup(new PeerCredentials(1, user, group)));

    [Theory]
    [InlineData("root", 0u)]
    [InlineData("3000000001", UnknownId)]
    [InlineData("4294967295", null)]
    [InlineData("-1", null)]
    [InlineData("no-such-group", null)]
    public void A_group_is_found_by_name_or_number(string text, uint? id) => Assert.Equal(id, UserDatabase.FindGroup(text));
}
