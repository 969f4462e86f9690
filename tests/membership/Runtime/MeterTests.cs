using System.Diagnostics.Metrics;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>A listener reads every node of the process, so these tests run alone.</summary>
[Collection(nameof(Apart))]
public sealed class MeterTests
{
    [Fact]
    public async Task The_meter_shows_what_the_node_knows_of_itself()
    {
        var read = new Dictionary<string, double>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Meter.Name == "Cluster")
            {
                own.EnableMeasurementEvents(instrument);
            }
        };
        void Keep(Instrument instrument, double value)
        {
            lock (read)
            {
                read[instrument.Name] = Math.Max(value, read.GetValueOrDefault(instrument.Name));
            }
        }

        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => Keep(instrument, value));
        listener.SetMeasurementEventCallback<double>((instrument, value, _, _) => Keep(instrument, value));
        listener.Start();
        await using TestCluster cluster = await TestCluster.StartAsync();

        listener.RecordObservableInstruments();

        Assert.True(read["cluster.raft.term"] >= 1);
        Assert.True(read["cluster.raft.commit.index"] >= 3);
        Assert.Equal(1, read["cluster.raft.leading"]);
        Assert.Equal(1, read["cluster.quorate"]);
        Assert.InRange(read["cluster.lease.remaining"], 0.001, TestCluster.Timing.Lease.TotalSeconds);
        Assert.True(read["cluster.log.sync.duration"] > 0);
        Assert.True(read["cluster.messages.sent"] > 0);
        Assert.True(read["cluster.messages.received"] > 0);
        Assert.True(read["cluster.loop.gap.max"] > 0);
        Assert.Equal(1, read["cluster.peer.connected"]);
    }
}
