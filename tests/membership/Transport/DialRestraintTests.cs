using System.Diagnostics;
using System.Net;

namespace Cluster.Transport.Tests;

public sealed class DialRestraintTests
{
    [Fact]
    [Tier(Tier.Default)]
    public async Task Repeated_messages_to_a_dead_peer_cause_few_attempts_until_it_is_heard()
    {
        EndPoint place = Ends.OwnPort();
        DialRestraint restraint = new(() => true);
        int attempts = 0;
        await using OutboundLink link =
            new(Ends.Dialer with { Restraint = restraint }, 2, place, _ => Interlocked.Increment(ref attempts));

        for (var clock = Stopwatch.StartNew(); clock.Elapsed < TimeSpan.FromSeconds(3);)
        {
            restraint.NoteMessage();
            link.TrySend(Ends.Frame("lease"));
            await Task.Delay(50, TestContext.Current.CancellationToken);
        }

        Assert.InRange(Volatile.Read(ref attempts), 1, 16);
        Receiver receiver = new();
        await using var listener = LinkListener.Start(Ends.Listener, place, receiver);
        restraint.Lift();
        await Eventually.Holds(() => receiver.Texts.Contains("lease"), "the frames that waited");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pause_ends_when_the_peer_is_heard_or_newly_addressed(bool isHeard)
    {
        DialRestraint restraint = new(() => true);
        Task pause = restraint.PauseAsync(failedAttempts: 16, CancellationToken.None);
        Assert.False(pause.IsCompleted);

        (isHeard ? restraint.Lift : (Action)restraint.NoteMessage)();

        await pause.WaitAsync(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
    }

    [Fact]
    public void A_small_cluster_does_not_pause() =>
        Assert.True(new DialRestraint(() => false).PauseAsync(failedAttempts: 16, CancellationToken.None).IsCompleted);
}
