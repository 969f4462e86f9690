using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Which lockd masters a resource.</summary>
public sealed class MasteringTests : IAsyncDisposable
{
    private readonly SeveralLockds _lockds = new();

    public ValueTask DisposeAsync() => _lockds.DisposeAsync();

    [Fact]
    public async Task The_first_user_masters_a_resource_unless_a_lockd_of_the_former_release_is_there()
    {
        await _lockds.StartAsync(Named);
        await _lockds.StartAsync(Named);
        await UntilReadyAsync(2);
        LockdClient client = await _lockds.ConnectAsync(1, "s");
        HeldLock held = await client.LockAsync("a", LockMode.EX);
        Assert.Equal((0, 1), (MasteredAt(0), MasteredAt(1)));

        Lockd old = await _lockds.StartAsync(settings => Named(settings) with
        {
            AdjustMember = options => options with { Policy = MasteringPolicy.LowestSlot, Abilities = Abilities.None },
        });
        await UntilReadyAsync(3);
        await client.LockAsync("b", LockMode.EX);
        Assert.Equal((2, 0), (MasteredAt(0), MasteredAt(1)));

        await old.DisposeAsync();
        await UntilReadyAsync(2);
        await client.LockAsync("c", LockMode.EX);
        Assert.Equal((2, 1, true), (MasteredAt(0), MasteredAt(1), held.IsValid));
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_busy_lockd_gives_a_resource_to_an_idle_one_that_uses_it_less()
    {
        Lockd busy = await _lockds.StartAsync(settings => Loaded(settings, 100));
        await _lockds.StartAsync(settings => Loaded(settings, 0));
        await UntilReadyAsync(2);
        (LockdClient more, LockdClient less) = (await _lockds.ConnectAsync(0, "s"), await _lockds.ConnectAsync(1, "s"));
        await more.LockAsync("r", LockMode.NL);
        await Eventually.Holds(
            async () =>
            {
                for (int use = 0; use < 30; use++)
                {
                    await (await (use % 3 == 0 ? less : more).LockAsync("r", LockMode.CR)).UnlockAsync();
                }

                return busy.GetStatus("s")!.Counters.TreesGiven > 0;
            },
            "the resource to move");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_setting_for_moves_reaches_the_core(bool moves)
    {
        Lockd lockd = await _lockds.StartAsync(settings => Named(settings) with { MovesTrees = moves });

        Assert.Equal(moves, lockd.Hosts.Single().Core.Parts.View.Options.Moving != MovingOptions.Off);
    }

    private static LockdSettings Named(LockdSettings settings) => settings with { Spaces = ["s"] };

    private static LockdSettings Loaded(LockdSettings settings, int percent) =>
        Named(settings) with { AdjustMember = options => options with { MeasureLoad = () => percent } };

    private Task UntilReadyAsync(int members) =>
        Eventually.Holds(() => _lockds.Cluster.IsReady("s", members), $"{members} members", _lockds.Cluster.Describe);

    private long MasteredAt(int member) => JsonSerializer.Deserialize(
        _lockds.Cluster.Inspect(_lockds.Cluster.Joined[member], new LockQuestion { Topic = LockTopic.Member }.ToText()),
        InspectionJson.Default.LockMemberReport)!.MasteredLocks;
}
