using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Languages;

/// <summary>The example of the member protocol's page, against real daemons.</summary>
[Tier(Tier.Shipped)]
public sealed class PythonMemberTests
{
    private const string Page = "reference/member-protocol.md";

    [Fact]
    public async Task Members_take_over_the_shards_of_a_hung_node_only_after_its_fence()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(
            options => options with { Timing = "wan", OnDown = "off", BmcTrouble = BmcTrouble.WrongPassword });
        using Workplace place = await Workplace.CreateAsync();
        List<Script> members = [];
        foreach (NodeDefinition node in cluster.Nodes)
        {
            members.Add(place.Start(place.Example(Page, "member.py", node.MembersSocket)));
            await members[^1].UntilAsync("serving");
        }

        await UntilServingAsync(members, "[0, 3, 6]", "[1, 4, 7]", "[2, 5]");
        NodeDefinition failed = cluster.Nodes[2];

        // The fence devices fail, so the group stays stopped until the operator confirms.
        failed.Power.Hang();
        await cluster.UntilAsync(
            "the group has stopped", [cluster.Nodes[0]], seen => seen.Groups is [{ State: GroupState.Stopped }]);
        await Eventually.Holds(() => members.TrueForAll(member => member.Lines[^1] == "paused"), "all members to pause");
        Assert.DoesNotContain(members, member => member.Lines.Contains($"recovering for {failed.Name}"));
        failed.Power.Off();
        members[2].Kill();
        await RunningCluster.CtlAsync(cluster.Nodes[0], "confirm", failed.Name, "--who", "ada", "--yes");

        await UntilServingAsync(members, "[0, 2, 4, 6]", "[1, 3, 5, 7]");
        Assert.All(members[..2], member => Assert.Contains($"recovering for {failed.Name}", member.Lines));

        // A process that ends on a healthy node needs no fence.
        members[1].Kill();
        await UntilServingAsync(members, "[0, 1, 2, 3, 4, 5, 6, 7]");
    }

    [Fact]
    public async Task Every_proto_file_compiles_where_the_package_holds_it()
    {
        using Workplace place = await Workplace.CreateAsync();

        await place.RunAsync("cd proto && protoc -I . --fatal_warnings -o ../all.pb $(find . -name '*.proto' -printf '%P\\n')");

        string tracked = await place.RunAsync($"git -C '{RepositoryLayout.Root}' ls-files '*.proto' ':!tests'");
        Assert.Equal(
            tracked.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Path.GetFileName).Order(),
            Directory.GetFiles(place["proto"], "*", SearchOption.AllDirectories).Select(Path.GetFileName).Order());
    }

    private static Task UntilServingAsync(List<Script> members, params string[] shards) => Eventually.Holds(
        () => shards.Zip(members).All(each => each.Second.Lines[^1] == $"serving {each.First}"),
        $"the shards {string.Join(' ', shards)}",
        () => string.Join("\n--\n", members));
}
