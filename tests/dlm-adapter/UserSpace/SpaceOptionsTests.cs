using System.CommandLine;
using Cluster.Client;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class SpaceOptionsTests
{
    private const string Required = "--membership-socket m --client-socket c --listen 127.0.0.1:0";

    private static readonly LockdSettings Defaults = new() { ClientSocket = "c", Listen = new(0, 0) };

    [Fact]
    public void No_space_need_be_named_and_any_is_allowed()
    {
        Assert.Empty(Server.Program.Command().Parse(Required).Errors);
        LockdSettings settings = Read("");
        Assert.Equal(["*"], settings.AllowedSpaces);
        Assert.Equal(Defaults, settings with { Overrides = Defaults.Overrides });
    }

    [Fact]
    public void The_options_reach_the_settings_and_a_later_override_wins()
    {
        LockdSettings settings = Read(
            "--allow-space a --allow-space jobs-* --max-spaces 0 --leave-after 6s1000ms --weight 3 "
            + "--per-space jobs-*:evidence=lease-expired,weight=0,deadlock-interval=0 "
            + "--per-space jobs-db:evidence=observed-off,value-block-size=64");
        Assert.Equal(["a", "jobs-*"], settings.AllowedSpaces);
        Assert.Equal((0, TimeSpan.FromSeconds(7)), (settings.MaxSpaces, settings.LeaveAfter));
        LockSpaceRules usual = new(Evidence.ConfirmedByHuman, 32, TimeSpan.FromSeconds(1), 3, TimeSpan.Zero, Defaults.Holders);
        LockSpaceRules jobs = new(Evidence.LeaseExpired, 32, Timeout.InfiniteTimeSpan, 0, TimeSpan.Zero, Defaults.Holders);
        Assert.Equal(usual, LockSpaceRules.Of(settings, "jobs"));
        Assert.Equal(jobs, LockSpaceRules.Of(settings, "jobs-1"));
        Assert.Equal(
            jobs with { RequiredEvidence = Evidence.ObservedOff, ValueBlockSize = 64 }, LockSpaceRules.Of(settings, "jobs-db"));
    }

    [Theory]
    [InlineData("pay", 0u, 9u, null, true)]
    [InlineData("pay", 7u, 9u, null, true)]
    [InlineData("pay", 9u, 8u, null, true)]
    [InlineData("pay", 8u, 7u, null, false)]
    [InlineData("pay", 9u, 9u, "app", true)]
    [InlineData("pay", 9u, 9u, "my-app", false)]
    [InlineData("pay", 0u, 8u, "other", false)]
    [InlineData("pay-open", 9u, 9u, null, true)]
    [InlineData("jobs", 9u, 9u, null, true)]
    public void A_space_is_restricted_by_the_last_list_that_matches(string space, uint user, uint group, string? name, bool may)
    {
        LockdSettings settings =
            Read("--per-space pay*:allow=root+7+@8+cert:app --per-space pay:weight=2 --per-space pay-open:allow=*");
        string? uri = name is null ? null : new global::Cluster.Transport.Security.UserName("prod", "lock", name).ToString();
        Assert.Equal(may, SpaceAccess.Allows(settings, space, new ClientAccount(user, [100, group], uri)));
    }

    [Fact]
    public void Moves_can_be_turned_off_for_all_spaces_or_for_some()
    {
        LockdSettings some = Read("--per-space j*:moves=off"), most = Read("--moves off --per-space j*:moves=on");
        Assert.Equal((true, false), (LockSpaceRules.Of(some, "a").MovesTrees, LockSpaceRules.Of(some, "j").MovesTrees));
        Assert.Equal((false, true), (LockSpaceRules.Of(most, "a").MovesTrees, LockSpaceRules.Of(most, "j").MovesTrees));
    }

    [Fact]
    public void The_policy_for_holders_differs_by_space()
    {
        LockdSettings settings =
            Read("--per-space j*:notice-timeout=0m20s,late-holder=kill --per-space jx:notice-timeout=0,holder-timeout=5");
        LockSpaceRules j = LockSpaceRules.Of(settings, "j"), jx = LockSpaceRules.Of(settings, "jx");
        Assert.Equal(
            (TimeSpan.FromSeconds(20), new HolderPolicy(LateHolder.Kill, Defaults.Holders.Timeout)),
            (j.NoticeTimeout, j.Holders));
        Assert.Equal((TimeSpan.Zero, new HolderPolicy(LateHolder.Kill, TimeSpan.FromSeconds(5))), (jx.NoticeTimeout, jx.Holders));
    }

    [Theory]
    [InlineData("--allow-space a*b", "is no pattern")]
    [InlineData("--max-spaces 1025", "from 0 to 1024")]
    [InlineData("--leave-after 0", "from 1 to")]
    [InlineData("--weight 11", "from 0 to 10")]
    [InlineData("--moves no", "Write on or off")]
    [InlineData("--per-space a:moves=0", "moves is on or off")]
    [InlineData("--per-space a", "PATTERN:KEY=VALUE")]
    [InlineData("--per-space A:weight=1", "is no pattern")]
    [InlineData("--per-space a:", "is not KEY=VALUE")]
    [InlineData("--per-space a:allow=", "is unknown on this machine")]
    [InlineData("--per-space a:allow=root+@no-such-group", "'@no-such-group' is unknown")]
    [InlineData("--per-space a:colour=red", "is not KEY=VALUE")]
    [InlineData("--per-space a:evidence=none", "lease-expired")]
    [InlineData("--per-space a:value-block-size=12", "multiple of 8")]
    [InlineData("--per-space a:deadlock-interval=NaN", "86400")]
    [InlineData("--per-space a:weight=-1", "0 to 10")]
    [InlineData("--per-space a:notice-timeout=86401", "0 or a duration from 0.1 to 86400")]
    [InlineData("--per-space a:holder-timeout=0", "1 to 86400")]
    [InlineData("--per-space a:late-holder=1", "wait, kill or fence")]
    public void What_makes_no_sense_is_refused_with_the_rule(string option, string rule) => Assert.Contains(
        Server.Program.Command().Parse($"{Required} {option}").Errors,
        error => error.Message.Contains(rule, StringComparison.Ordinal));

    [Theory]
    [InlineData("--late-holder kill --per-space a:silent-node=set-aside")]
    [InlineData("--per-space a:silent-node=set-aside,late-holder=fence")]
    [InlineData("--per-space a:silent-node=set-aside --per-space b:late-holder=kill")]
    public async Task Set_aside_is_refused_beside_a_policy_that_ends_late_holders(string options)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(10));
        Assert.Equal(2, await Server.Program.Command().Parse($"{Required} {options}").InvokeAsync(null, limit.Token));
    }

    [Theory]
    [InlineData("--per-space a:silent-node=set-aside,late-holder=wait")]
    [InlineData("--per-space a:silent-node=wait,late-holder=kill")]
    public void Either_alone_is_accepted(string options) => Assert.Null(LockSpaceRules.FindConflict(Read(options)));

    private static LockdSettings Read(string line)
    {
        RootCommand root = [];
        SpaceOptions options = new();
        Array.ForEach(options.All, root.Options.Add);
        return options.Apply(root.Parse(line), Defaults);
    }
}
