using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Cli.Tests;

public sealed class HistoryTests
{
    [Fact]
    public async Task All_that_is_retained_is_shown_newest_first_and_the_ledger_tells_what_events_tell_no_more()
    {
        FakeCluster cluster = Eventful();
        cluster.AddOperation("n2", FenceOperationPhase.Closed);
        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("history"));
        Assert.Equal(
            """
            2023-11-14 22:13:20.123        60.1  settings-changed       version=2 who="ada (night-shift)"
            2023-11-14 22:13:20.123        42.1  fence-opened           operation=42 node=n3 incarnation=13 fenceKind=reboot reason="no sign of life" requester=cluster
            1970-01-01 00:00:00.000          41  fence-operation        operation=41 node=n2 incarnation=13 fenceKind=reboot reason=test requester=operator phase=closed result=fenced evidence=none openedAt=1970-01-01T00:00:00Z attempts=[]
            2023-11-14 22:13:20.123         5.1  node-down              node=n3 incarnation=13 reason=silent silentMs=900

            """,
            terminal.Out);
    }

    [Theory]
    [InlineData("5.1 42.1", "--node", "n3")]
    [InlineData("60.1", "--who", "ADA")]
    [InlineData("42.1", "--text", "no SIGN")]
    [InlineData("5.1", "--kind", "node")]
    [InlineData("42.1", "--kind", "fence")]
    [InlineData("60.1", "--kind", "settings")]
    [InlineData("", "--kind", "group")]
    [InlineData("60.1", "--limit", "1")]
    [InlineData("", "--since", "2h")]
    [InlineData("5.1 42.1 60.1", "--since", "2023-11-14 22:13")]
    [InlineData("", "--since", "2023-11-15")]
    public async Task What_is_asked_for_is_shown_one_document_each(string expected, params string[] filter)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Eventful());
        var terminal = new Terminal(api.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync(["history", "--json", .. filter]));
        Assert.Equal(expected, string.Join(' ', terminal.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Id).Reverse()));
    }

    [Fact]
    public async Task It_is_told_when_there_is_more_and_when_there_is_nothing()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Eventful());
        var few = new Terminal(api.Address.ToString());
        Assert.Equal(0, await few.RunAsync("history", "-n", "1"));
        Assert.EndsWith("There may be older ones: --limit 2 shows more.\n", few.Out, StringComparison.Ordinal);
        var none = new Terminal(api.Address.ToString());
        Assert.Equal(0, await none.RunAsync("history", "--node", "n9"));
        Assert.Equal("No matching entries are retained.\n", none.Out);
    }

    [Theory]
    [InlineData("is neither a duration nor a time", "--since", "yesterday")]
    [InlineData("is neither a duration nor a time", "--since", "2.5")]
    [InlineData("is not a valid number of lines", "--limit", "0")]
    [InlineData("'disk'", "--kind", "disk")]
    public async Task What_can_not_be_read_is_said(string expected, params string[] filter)
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        Assert.Equal(2, await terminal.RunAsync(["history", .. filter]));
        Assert.Contains(expected, terminal.Error, StringComparison.Ordinal);
    }

    private static FakeCluster Eventful()
    {
        var cluster = new FakeCluster();
        cluster.EmitDown(5);
        cluster.Emit(new ClusterEvent
        {
            Index = 42,
            Epoch = 6,
            FenceOpened = new FenceOpenedEvent { Operation = 42, Node = 3, Name = "n3", Incarnation = 13, Kind = Membership.Protocol.FenceKind.Reboot, Reason = "no sign of life", Requester = "cluster" },
        });
        cluster.Emit(new ClusterEvent { Index = 60, Epoch = 6, SettingsChanged = new SettingsChangedEvent { Version = 2, Who = "ada (night-shift)" } });
        return cluster;
    }

    private static string Id(string line)
    {
        using JsonDocument document = JsonDocument.Parse(line);
        return document.RootElement.GetProperty("id").GetString()!;
    }
}
