using Cluster.Api.Archive.Records;
using Cluster.Membership;

namespace Cluster.Api.Archive.Tests;

public sealed class ChainHashTests
{
    // The writer and the checker share the function. After a change they would still agree, and reject every existing archive.
    [Fact]
    public void The_hash_of_a_row_never_changes()
    {
        var row = new HistoryRecord
        {
            Position = new HistoryPosition(new EventPosition(1042, 2), 3),
            AtUnixMs = 1_700_000_000_123,
            Kind = "node-fenced",
            Facts = new HistoryFacts(["n1", "n3"], ["Zo\u00eb"], 41, "observed-off", "n3 off"),
            Document = "{}",
        };

        byte[] hash = ChainHash.Next(ChainHash.First(new Guid("00112233-4455-6677-8899-aabbccddeeff")), 7, row);

        Assert.Equal("c25fb60b874bceff2bb0b9d1fc49a464939b201e540def90ee5265d63bc91be2", Convert.ToHexStringLower(hash));
    }
}
