using Cluster.Client.Connection;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Change = Cluster.Client.Protocol.ChangeHolder.Types.Change;

namespace Cluster.Client.Tests;

/// <summary>The order in which requests reach the daemon on a new connection.</summary>
public sealed class ResendOrderTests
{
    // A link accepts frames just before the session takes its welcome. A registration sent then would be confirmed, and undone by
    // the older release while its process holds locks.
    [Fact]
    public void A_registration_made_before_the_welcome_does_not_overtake_an_unanswered_release()
    {
        ServerMessage welcome = new() { Welcome = new Welcome { Lease = new(), Snapshot = new(), TracksHolders = true } };
        List<Change> sent = [];
        using ClientSession session = new();
        session.Attach(frame => sent.Add(ClientMessage.Parser.ParseFrom(frame.AsSpan(sizeof(int))).ChangeHolder.Change));
        session.Take(welcome);
        Request(Change.Release);
        Assert.Equal([Change.Release], sent);
        session.Disconnected("the daemon closed the connection");
        sent.Clear();

        Request(Change.Add);
        session.Take(welcome);

        Assert.Equal([Change.Release, Change.Add], sent);

        void Request(Change change) =>
            _ = session.ChangeHolderAsync(new MemberId(7), change, new HolderProcess(50, 1), CancellationToken.None);
    }
}
