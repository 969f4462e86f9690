using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Runtime.Processes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Runtime.Tests;

/// <summary>A holder that stands for clients whose leases outlast it.</summary>
public sealed class LingeringHolderTests : IDisposable
{
    private static readonly MemberId s_member = new(7);
    private static readonly TimeSpan s_linger = TimeSpan.FromSeconds(2);
    private static readonly ProcessIdentity s_living = ProcessIdentity.Of(Environment.ProcessId)!.Value;

    // An earlier process with the same id.
    private static readonly ProcessIdentity s_ended = s_living with { StartTicks = s_living.StartTicks - 1 };

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_counts_until_the_linger_after_its_end_has_passed(bool isDaemonRestarted)
    {
        await using HolderRegistry first = Open();
        Assert.Null(first.Add(Lingering(s_ended)));
        await using HolderRegistry second = Open();
        HolderRegistry registry = isDaemonRestarted ? second : first;

        Assert.Single(registry.Living(s_member));
        _time.Advance(s_linger - TimeSpan.FromMilliseconds(1));
        Assert.Single(registry.Living(s_member));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Empty(registry.Living(s_member));
    }

    [Fact]
    public async Task No_policy_acts_on_it_and_a_release_counts_at_once()
    {
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Lingering(s_living)));

        Assert.True(registry.TryEvict(s_member, s_living, user: 0));
        Assert.Equal(0, registry.Evictions);

        Assert.True(registry.TryRelease(s_member, s_living, user: 0));
        Assert.Empty(registry.Living(s_member));
    }

    [Fact]
    public async Task One_that_has_ended_is_found_by_its_start_and_can_be_released()
    {
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Lingering(s_ended)));
        Assert.Null(registry.Add(Lingering(s_living)));

        Assert.Empty(registry.FindEnded(s_member, s_living.StartTicks));
        Assert.True(registry.TryRelease(s_member, Assert.Single(registry.FindEnded(s_member, s_ended.StartTicks)), user: 0));
        Assert.Single(registry.Living(s_member));
    }

    [Fact]
    public async Task A_linger_is_never_silently_dropped()
    {
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Lingering(s_living) with { Linger = TimeSpan.Zero }));

        Assert.Contains("release it first", registry.Add(Lingering(s_living)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_has_ended_counts_while_its_heir_lives_whatever_its_member_says()
    {
        await using HolderRegistry first = Open();
        Assert.Null(first.Add(Lingering(s_ended) with { Linger = TimeSpan.Zero, Heir = s_living }));
        Assert.Null(first.Add(Lingering(s_ended) with { Member = new MemberId(8), Linger = TimeSpan.Zero, Heir = s_ended }));
        Assert.True(first.TryRelease(s_member, s_ended, user: 0));

        await using HolderRegistry restarted = Open();

        Assert.All([first, restarted], registry => Assert.Equal([s_living.Id], registry.Living(s_member)));
        Assert.All([first, restarted], registry => Assert.Empty(registry.Living(new MemberId(8))));
    }

    [Fact]
    public async Task A_node_that_stops_drops_a_guard_that_has_ended_but_lets_its_leases_run_out()
    {
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Guard(s_ended)));
        Assert.Null(registry.Add(Lingering(s_ended)));
        Assert.Null(registry.Add(Guard(s_living) with { Member = new MemberId(8) }));

        registry.DropGuards();

        Assert.Single(registry.Living(s_member));
        _time.Advance(s_linger);
        Assert.Empty(registry.Living(s_member));
        Assert.Single(registry.Living(new MemberId(8)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_guard_and_the_leases_of_one_process_are_released_apart(bool isGuardFirst)
    {
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Lingering(s_living)));
        Assert.Null(registry.Add(Guard(s_living)));

        foreach ((bool isGuard, int left) in new[] { (isGuardFirst, 1), (!isGuardFirst, 0) })
        {
            Assert.True(isGuard ? registry.TryReleaseGuard(s_member, s_living, 0) : registry.TryRelease(s_member, s_living, 0));
            Assert.Equal(left, registry.Living(s_member).Length);
        }
    }

    [Fact]
    public async Task An_heir_releases_only_holders_that_have_ended_and_only_through_their_user()
    {
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Lingering(s_ended) with { Heir = s_living }));
        Assert.Null(registry.Add(Lingering(s_living) with { Member = new MemberId(8), Heir = s_living }));

        registry.ReleaseByHeir(s_living, user: 5);
        Assert.Single(registry.Living(s_member));
        registry.ReleaseByHeir(s_living, user: 0);
        Assert.Empty(registry.Living(s_member));
        Assert.Single(registry.Living(new MemberId(8)));
    }

    [Fact]
    public async Task The_heir_is_named_once_its_holder_has_ended()
    {
        using System.Diagnostics.Process child = System.Diagnostics.Process.Start("sleep", "30");
        await using HolderRegistry registry = Open();
        Assert.Null(registry.Add(Lingering(ProcessIdentity.Of(child.Id)!.Value) with { Heir = s_living }));
        List<int> named = [];
        using CancellationTokenSource deadline = new(TimeSpan.FromSeconds(20));

        await registry.WaitAsync(s_member, NameAsync, deadline.Token);

        Assert.Equal([child.Id, s_living.Id], named);

        Task<bool> NameAsync(int[] ids)
        {
            named.AddRange(ids);
            child.Kill();
            if (ids.Contains(s_living.Id))
            {
                registry.ReleaseByHeir(s_living, user: 0);
            }

            return Task.FromResult(true);
        }
    }

    [Fact]
    public void A_parent_with_another_start_is_no_heir() => Assert.Equal(s_living, Holder.HeirOf(s_living, ulong.MaxValue));

    public void Dispose() => _folder.Dispose();

    private static Holder Guard(ProcessIdentity process) => Lingering(process) with { Linger = TimeSpan.FromDays(49) };

    private static Holder Lingering(ProcessIdentity process) =>
        new(s_member, process, 0, 0, new HolderPolicy(LateHolder.Fence, TimeSpan.FromHours(1))) { Linger = s_linger };

    private HolderRegistry Open() =>
        new(new(_folder.Path, "boot"), (_, _, _) => Task.FromResult(false), NullLogger.Instance) { Time = _time };
}
