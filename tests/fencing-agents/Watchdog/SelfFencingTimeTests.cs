using Cluster.Fencing.PoisonPill;

namespace Cluster.Fencing.Watchdog.Tests;

/// <summary>The arithmetic of <see cref="SelfFencingTime"/> against machines that do their worst within the stated bounds.</summary>
public sealed class SelfFencingTimeTests
{
    private const double Bound = 1.1;
    private static readonly TimeSpan s_lease = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    [Fact]
    public void The_default_wait_is_lease_guard_and_margin_by_the_slowest_clock()
    {
        var known = new SelfFencing(1, SelfFencingTime.Guard(s_timeout), TimeSpan.FromMilliseconds(770), Bound);
        Assert.InRange(SelfFencingTime.Wait(known, TimeSpan.FromSeconds(1)), TimeSpan.FromMilliseconds(18_271), TimeSpan.FromMilliseconds(18_272));
    }

    [Fact]
    public void A_node_that_announced_two_timeouts_is_waited_for_as_long_as_one_that_announces_three()
    {
        for (var timeout = TimeSpan.FromSeconds(1); timeout <= TimeSpan.FromMinutes(10); timeout += TimeSpan.FromSeconds(1))
        {
            var known = new SelfFencing(1, SelfFencingTime.Guard(timeout), TimeSpan.Zero, 1);
            var expected = (3 * timeout) + TimeSpan.FromMilliseconds(1);
            Assert.Equal(expected, SelfFencingTime.Wait(known, TimeSpan.Zero));
            Assert.Equal(expected, SelfFencingTime.Wait(known with { Guard = 2 * timeout }, TimeSpan.Zero));

            var onDisk = PillTime.Guard(timeout);
            Assert.Equal(onDisk, PillTime.Wait(known, TimeSpan.Zero, onDisk, TimeSpan.Zero));
            Assert.Equal(onDisk, PillTime.Wait(known, TimeSpan.Zero, 2 * timeout, TimeSpan.Zero));
        }
    }

    [Fact]
    public void The_default_waits_fit_the_default_attempt_deadline()
    {
        var known = new SelfFencing(1, SelfFencingTime.Guard(s_timeout), s_lease * 1.11, 1.11);
        var device = new FenceDevice("d", "", ["n1"], new Dictionary<string, string> { ["devices"] = "/dev/a" });
        var pill = PillTime.Wait(known, TimeSpan.FromSeconds(3), PillTime.Guard(s_timeout), PillOptions.From(device).Margin);

        // Half a second is left for writing the pill.
        Assert.InRange(pill.TotalSeconds, 19, 19.5);
        Assert.InRange(SelfFencingTime.Wait(known, WatchdogOptions.From(device).Margin).TotalSeconds, 18, 19.5);
    }

    [Fact]
    public void Whatever_the_clocks_and_the_stops_a_machine_is_reset_before_the_others_say_so()
    {
        var random = new Random(20);
        TimeSpan worst = TimeSpan.Zero;
        for (int run = 0; run < 20_000; run++)
        {
            // True times in seconds. The lease was granted just before the attempt was committed, at 0, and the executor begins at once.
            double target = Rate(random);
            double executor = target * (random.Next(2) == 0 ? Bound : 1 / Bound);
            double reset = ResetOf(random, target);
            var known = new SelfFencing(1, SelfFencingTime.Guard(s_timeout), TimeSpan.FromTicks((long)(s_lease.Ticks * Bound)), Bound);
            double said = SelfFencingTime.Wait(known, TimeSpan.Zero).TotalSeconds / executor;

            Assert.True(reset <= said, $"run {run}: reset at {reset}, said at {said}");
            worst = TimeSpan.FromSeconds(Math.Max(worst.TotalSeconds, reset / said));
        }

        // The bound is used up, or nearly: a shorter wait would have been caught.
        Assert.True(worst > TimeSpan.FromSeconds(0.95), $"the worst machine needed {worst.TotalSeconds:0.000} of the wait");
    }

    private static double Rate(Random random) => 1 + ((random.NextDouble() - 0.5) * 0.1);

    /// <summary>When a machine is reset whose lease was granted at 0, and whose petting thread is stopped, and whose process dies, wherever it hurts.</summary>
    private static double ResetOf(Random random, double rate)
    {
        double leaseEnd = s_lease.TotalSeconds / rate;
        double timeout = s_timeout.TotalSeconds / rate;
        double petted = -random.NextDouble() * timeout * 0.2;
        for (double now = petted; ;)
        {
            now += random.NextDouble() * 0.3;
            if (now >= petted + timeout)
            {
                return petted + timeout;
            }

            if (now >= leaseEnd)
            {
                // No more pets, but the process may die before the reset, and closing the device pets it.
                return petted + (timeout * Math.Min(1, 2 * random.NextDouble())) + timeout;
            }

            // It has decided. Perhaps it is stopped before it pets, and for as long as it can be without being reset.
            double late = now + (random.Next(4) == 0 ? random.NextDouble() * 1.2 * timeout : 0);
            if (random.Next(4) == 0)
            {
                late = Math.BitDecrement(petted + timeout);
            }

            if (late >= petted + timeout)
            {
                return petted + timeout;
            }

            petted = now = late;
        }
    }
}
