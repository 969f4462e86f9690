using Cluster.Api.Server.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Server.Tests;

/// <summary>How often somebody wished the daemon to end. Whoever wishes it twice accepts that the node is fenced.</summary>
public sealed class StopSignalsTests
{
    [Fact]
    public void Two_signals_at_once_are_one_wish()
    {
        var time = new FakeTimeProvider();
        using var signals = new StopSignals(time);
        signals.Received();
        Assert.True(signals.Stop.IsCompleted);
        time.Advance(TimeSpan.FromMilliseconds(20));
        signals.Received();
        Assert.False(signals.Hurry.IsCancellationRequested);

        time.Advance(StopSignals.SameWish);
        signals.Received();
        Assert.True(signals.Hurry.IsCancellationRequested);
    }
}
