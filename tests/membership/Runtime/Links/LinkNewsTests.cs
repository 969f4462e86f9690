using Cluster.Runtime.Links;
using Cluster.Transport;
using Cluster.Transport.Tests;

namespace Cluster.Runtime.Tests.Links;

public sealed class LinkNewsTests
{
    [Fact]
    public async Task Each_reason_is_logged_once_in_an_outage()
    {
        await using PeerPath path = new(Ends.Dialer, 2, 1, new PeerAddress("127.0.0.1", FreePorts.Take()), (_, _) => { });
        LinkStatus status = path.Link.StatusOf(LinkPriority.Urgent);
        string?[] failures = [null, "timeout", "no route", "timeout", "no route", null, "timeout"];

        string?[] logged = [.. failures.Where(each => path.IsNews(status with { IsConnected = each is null, LastError = each }))];

        Assert.Equal((IEnumerable<string?>)[null, "timeout", "no route", null, "timeout"], logged);
    }
}
