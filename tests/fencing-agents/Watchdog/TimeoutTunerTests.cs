using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Fencing.Watchdog.Tests;

public sealed class TimeoutTunerTests
{
    [Theory]
    [InlineData(0, 5)]
    [InlineData(2.7, 5)]
    [InlineData(6.7, 8)]
    [InlineData(14, 16)]
    [InlineData(30.7, 32)]
    public void The_default_timeout_outlasts_the_outage_and_returns_without_one(double outage, int timeout)
    {
        using var node = new Node();
        node.Run(5, outage);
        Assert.Equal((Seconds(timeout), Seconds(timeout)), (node.Device.Timeout, node.Promised));

        node.Now += Seconds(outage) + WatchdogKeeper.MaxLag;
        node.Keeper.Round();
        node.Run(5, outage: 0);

        Assert.False(node.Device.HasReset);
        Assert.Equal((Seconds(5), TimeSpan.Zero), (node.Device.Timeout, node.Tuner.GuardFor(node.Promised, TimeSpan.Zero)));
    }

    [Fact]
    public void A_configured_timeout_stays()
    {
        using var node = new Node(follows: false);
        node.Run(5, outage: 30);

        Assert.Equal((Seconds(5), Seconds(5), false), (node.Device.Timeout, node.Promised, node.Tuner.IsChanging));
    }

    [Fact]
    public void A_driver_that_refuses_is_still_petted_and_is_asked_ever_more_rarely()
    {
        using var node = new Node();
        var asked = 0;
        node.Device.Grants = _ => throw new IOException($"invalid argument {++asked}");
        node.Run(100, outage: 30);
        Assert.Equal((4, Seconds(5), false, false), (asked, node.Promised, node.Tuner.IsChanging, node.Device.HasReset));

        node.Device.Grants = static timeout => timeout;
        node.Run(100, outage: 30);

        Assert.Equal(Seconds(32), node.Device.Timeout);
    }

    [Theory]
    [InlineData(nameof(PettingMutations.None))]
    [InlineData(nameof(PettingMutations.RaisesBeforePromise))]
    [InlineData(nameof(PettingMutations.ShortensPromiseFirst))]
    public void A_node_that_is_cut_off_at_any_step_of_a_change_is_reset_within_its_promise(string mutant)
    {
        var mutations = Enum.Parse<PettingMutations>(mutant);
        var isBroken = Enumerable.Range(0, 3_000).Any(seed => BreaksPromise(new Random(seed), mutations));

        Assert.Equal(mutations != PettingMutations.None, isBroken);
    }

    [Theory]
    [InlineData(8, 8)]
    [InlineData(8, 16)]
    [InlineData(8, null)]
    public void A_kernel_device_reports_the_timeout_that_its_driver_has(int asked, int? granted)
    {
        using var driver = new ScriptedDriver();
        using var device = LinuxWatchdog.Open("/dev/fake", Seconds(5), _ => driver);
        driver.Grants = _ => granted ?? throw new IOException("invalid argument");

        var error = Record.Exception(() => device.SetTimeout(Seconds(asked)));

        Assert.Equal((granted is null, Seconds(granted ?? 5), 0), (error is IOException, device.Timeout, driver.Pets));
    }

    [Theory]
    [InlineData(0, 26)]
    [InlineData(5, 21)]
    [InlineData(500, 2)]
    public void The_time_without_a_lease_is_not_waited_twice(int expiredFor, int wait)
    {
        var target = new SelfFencing(1, Seconds(15), Seconds(1), 1.6) { LeaseExpiredFor = Seconds(expiredFor) };

        Assert.Equal(wait, SelfFencingTime.Wait(target, Seconds(1)).TotalSeconds, precision: 3);
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    /// <summary>Plans, commits and pets interleave. The driver rounds up, and the last pet and the close come late.</summary>
    private static bool BreaksPromise(Random random, PettingMutations mutations)
    {
        using var node = new Node(mutations: mutations);
        node.Device.Grants = static asked => asked > Seconds(5) ? 2 * asked : asked;
        double outage = 0;
        void Plan()
        {
            outage = random.Next(4) == 0 ? 15 * random.Next(3) : outage;
            node.Plan(outage, isCommitted: random.Next(2) == 0);
        }

        node.Device.BeforePet = Plan;
        for (var steps = random.Next(30); steps > 0; steps--)
        {
            Plan();
            node.Keeper.Round();
        }

        node.LeaseEnd = node.Now + Seconds(0.001);
        node.Device.BeforePet = () => node.Now = node.Device.ResetsAt!.Value - Seconds(0.001);
        node.Keeper.Round();
        node.Keeper.Round();
        Plan();
        node.Device.BeforePet();
        node.Device.Dispose();
        return node.Device.ResetsAt > node.LeaseEnd + SelfFencingTime.Guard(node.Promised);
    }

    private sealed class Node : IDisposable
    {
        public Node(bool follows = true, PettingMutations mutations = PettingMutations.None)
        {
            Device = new FakeWatchdog(Promised, () => Now);
            Tuner = new TimeoutTuner(Promised, follows, Promised) { Mutations = mutations };
            Keeper = new WatchdogKeeper(Device, mark: null, pills: null, () => Now, NullLogger.Instance) { Tuner = Tuner };
            Keeper.Follow(() => new WatchdogVitals(true, LeaseEnd, false, null));
        }

        public TimeSpan Now { get; set; }

        public TimeSpan LeaseEnd { get; set; } = TimeSpan.MaxValue;

        /// <summary>The timeout that the other nodes wait for.</summary>
        public TimeSpan Promised { get; private set; } = Seconds(5);

        public FakeWatchdog Device { get; }

        public TimeoutTuner Tuner { get; }

        public WatchdogKeeper Keeper { get; }

        public void Plan(double outage, bool isCommitted)
        {
            var covered = Tuner.Plan(Seconds(outage));
            if (isCommitted)
            {
                Promised = covered;
                Tuner.Promised(covered);
            }
        }

        public void Run(int seconds, double outage)
        {
            for (var second = 0; second < seconds; second++)
            {
                Now += Seconds(1);
                Plan(outage, isCommitted: true);
                Keeper.Round();
            }
        }

        public void Dispose() => Keeper.Dispose();
    }
}
