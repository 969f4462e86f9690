namespace Cluster.Locks.Mastering.Tests;

/// <summary>What a name costs that was never locked before.</summary>
public sealed class NewNameTests
{
    private readonly LockSpaceDriver _space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();

    private IEnumerable<string> Sent =>
        _space.Sent.Where(sent => sent.Body is not LockMessageBody.Introduction).Select(sent => sent.Body.GetType().Name);

    [Fact]
    public void The_first_lock_takes_one_round_trip_and_the_second_none()
    {
        string name = _space.NameFor(2);

        FencingToken first = Use(1, name);
        FencingToken second = Use(1, name);

        Assert.Equal(["Lookup", "MasterIs"], Sent);
        Assert.True(second > first);
    }

    [Fact]
    public void A_name_that_was_locked_once_is_given_back_and_its_tokens_grow_at_the_next_master()
    {
        string name = _space.NameFor(2);
        FencingToken first = Use(1, name);

        _space.Tick(_space.Options.IdleResource);
        _space.DeliverAll();

        Assert.Contains("Forget", Sent);
        FencingToken second = Use(3, name);
        Assert.True(second > first);
        Assert.True(Use(1, name) > second);
    }

    private FencingToken Use(ulong member, string name)
    {
        LockId asked = _space.Request(member, name, LockMode.EX);
        _space.DeliverAll();
        FencingToken token = _space.Granted(asked).Token;
        _space.Unlock(asked);
        _space.DeliverAll();
        return token;
    }
}
