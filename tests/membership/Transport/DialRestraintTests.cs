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
    [Tier(Tier.Full)]
    public async Task Few_dials_of_a_large_cluster_repeat_their_attempts()
    {
        const int Dials = 40;
        await using Relay silent = new(Ends.OwnPort());
        silent.DropPackets();
        string synSent = $"0100007F:{((IPEndPoint)silent.EndPoint).Port:X4} 02 ";
        DialRestraint restraint = new(() => true);
        using CancellationTokenSource end = new();
        Dialer dialer = new(silent.EndPoint, NameCache.Shared, restraint);
        Task dials = Task.WhenAll(Enumerable.Range(0, Dials).Select(_ => dialer.ConnectAsync(end.Token)));
        int most = 0;
        for (int round = 0; round < 10; round++)
        {
            restraint.Lift();
            await Task.Delay(Dialer.Interval, TestContext.Current.CancellationToken);
            most = Math.Max(most, Pending());
        }

        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => dials);

        // Without the limit, each dial has two sockets.
        Assert.InRange(most, Dials, Dials * 3 / 2);

        int Pending() => File.ReadLines("/proc/net/tcp").Count(line => line.Contains(synSent, StringComparison.Ordinal));
    }

    [Fact]
    public void A_small_cluster_does_not_pause() =>
        Assert.True(new DialRestraint(() => false).PauseAsync(failedAttempts: 16, CancellationToken.None).IsCompleted);
}
