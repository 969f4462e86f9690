using Cluster.Runtime.MemberSocket;

namespace Cluster.Runtime.Tests;

public sealed class MemberSharesTests
{
    private const uint Leaks = 4101;
    private const uint Other = 4102;

    private readonly MemberShares _shares = new(user => user == Leaks ? MemberShares.MaxStays - 1 : 0);

    [Fact]
    public void A_user_that_leaks_connections_is_refused_and_named_until_it_closes_some()
    {
        Assert.Equal(1536, Enumerable.Range(0, 1600).Count(_ => _shares.TryConnect(Leaks) is null));
        Assert.StartsWith("user 4101 ", Assert.Single(_shares.Findings()), StringComparison.Ordinal);
        Assert.Null(_shares.TryConnect(Other));

        _shares.Disconnect(Leaks);
        Assert.Empty(_shares.Findings());
        Assert.Null(_shares.TryConnect(Leaks));
    }

    [Fact]
    public void Unanswered_requests_keep_only_their_own_user_out()
    {
        _shares.CountRequest(Leaks, isJoin: false, 5000);
        Assert.Contains("which is 1536", _shares.TryConnect(Leaks), StringComparison.Ordinal);
        Assert.Null(_shares.TryConnect(Other));
    }

    [Theory]
    [InlineData("lockd", 1, 256)]
    [InlineData("clusterctl", 20, MemberShares.Reserve)]
    public void The_clusters_own_programs_have_a_bounded_reserve_after_leaks(string program, int users, int reserve)
    {
        for (uint user = Leaks; user < Leaks + users;)
        {
            user += _shares.TryConnect(user, () => "python3") is null ? 0u : 1u;
        }

        _shares.CountRequest(Leaks, isJoin: true, 1);
        Assert.Equal(reserve, Enumerable.Range(0, 300).Count(_ => _shares.TryConnect(Leaks, () => program) is null));
        Assert.Null(_shares.RefusalOfJoin(Leaks, () => program));
        Assert.NotNull(_shares.RefusalOfJoin(Leaks, () => "python3"));
    }

    [Fact]
    public void A_join_counts_from_its_request()
    {
        Assert.Null(_shares.RefusalOfJoin(Leaks));
        _shares.CountRequest(Leaks, isJoin: true, 1);
        Assert.Contains("group memberships", _shares.RefusalOfJoin(Leaks), StringComparison.Ordinal);
        Assert.Null(_shares.RefusalOfJoin(Other));
    }

    [Fact]
    public void A_lock_servers_report_is_shown_without_control_characters()
    {
        _shares.TakeReport("user\n7");
        Assert.Equal("user?7", Assert.Single(_shares.Findings()));
    }
}
