using Cluster.Fencing.Ipmi.Commands;

namespace Cluster.Fencing.Ipmi;

/// <summary>
/// Brings the power into a wanted state and reads it back: read, order, read until it is so. The order is given a second time when
/// half of the deadline has passed, because BMCs lose orders; an order that is accepted and has no effect is a failure. One that the
/// BMC refuses in its present state is repeated, because that state passes.
/// </summary>
internal static class PowerOrder
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(1);

    /// <summary>What came of an order.</summary>
    /// <param name="Power">The state last read back.</param>
    /// <param name="Accepted">How often the BMC accepted the order.</param>
    /// <param name="Refused">How often it refused it.</param>
    internal readonly record struct Outcome(PowerState Power, int Accepted, int Refused)
    {
        /// <summary>What the BMC answered, to follow its name. Only for an order that was given.</summary>
        public string Answer(string word) => Accepted > 0
            ? $"accepted the order to power {word} ({Accepted}x)"
            : $"refused the order to power {word}: {CompletionCode.Text(CompletionCode.NotInThisState)} "
                + $"(0x{CompletionCode.NotInThisState:X2}), {Refused}x,";
    }

    /// <summary>Ends when the wanted state was read back, or just before the deadline.</summary>
    /// <exception cref="IpmiException">
    /// The BMC failed in a way that the deadline left no time to mend; the message then tells what is known of the order.
    /// </exception>
    public static async Task<Outcome> RunAsync(
        IpmiConnection bmc, FenceRequest request, PowerState wanted, Deadline deadline, CancellationToken cancellation)
    {
        var (accepted, refused) = (0, 0);
        Deadline rest = default;
        var power = PowerState.Unknown;
        var look = new LastLook(deadline.Remaining);
        try
        {
            power = await bmc.ReadPowerAsync().ConfigureAwait(false);
            if (power == wanted)
            {
                return new Outcome(power, accepted, refused);
            }

            await OrderAsync().ConfigureAwait(false);
            for (var pause = FirstPause; ; pause = Longer(pause))
            {
                power = await bmc.ReadPowerAsync().ConfigureAwait(false);
                look.Answered();
                if (power == wanted || deadline.Remaining <= pause)
                {
                    return new Outcome(power, accepted, refused);
                }

                if (rest.Remaining == TimeSpan.Zero && (accepted == 0 || (accepted == 1 && deadline.HalfGone)))
                {
                    await OrderAsync().ConfigureAwait(false);
                }

                await Task.Delay(pause, cancellation).ConfigureAwait(false);
            }
        }
        catch (IpmiException error) when (look.WasCutOff(error.Failure))
        {
            return new Outcome(power, accepted, refused);
        }
        catch (IpmiException error) when (accepted + refused > 0)
        {
            // The BMC said "on" after the order and then nothing more: what an operator must know is both.
            throw new IpmiException(error.Failure, Recovery.None,
                $"{error.Message} Before that it {new Outcome(power, accepted, refused).Answer(wanted == PowerState.Off ? "off" : "on")} "
                + $"and the power was last read as {power.ToString().ToLowerInvariant()}.");
        }

        async Task OrderAsync()
        {
            if (!await LateOrder.IsAllowedAsync(request, wanted).ConfigureAwait(false))
            {
                // An earlier order may still take effect.
                rest = accepted + refused > 0 ? new Deadline(deadline.Remaining)
                    : throw new IpmiException(FenceFailure.Unreachable, Recovery.None, $"{bmc.Name}: {LateOrder.Detail}");
            }
            else if (await bmc.OrderAsync(wanted).ConfigureAwait(false))
            {
                accepted++;
            }
            else
            {
                (refused, rest) = (refused + 1, new Deadline(AfterRefusal));
            }
        }
    }

    private static TimeSpan Longer(TimeSpan pause) =>
        TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, LongestPause.Ticks));
}
