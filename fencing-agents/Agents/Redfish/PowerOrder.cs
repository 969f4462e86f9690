using System.Text;
using System.Text.Json.Nodes;
using Cluster.Fencing.Redfish.Http;
using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>
/// Brings the power into a wanted state and reads it back: read, order, read until it is so. What an order is answered with proves nothing, neither that it had an effect nor that it
/// had none. It is given a second time when half of the deadline has passed, or when its task failed, because BMCs lose orders; an order that is accepted and has no effect is a failure.
/// </summary>
internal sealed class PowerOrder(
    RedfishOptions options, RedfishConnection bmc, SecretShield shield, SystemFinder finder, Deadline deadline, CancellationToken cancellation)
{
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMilliseconds(500);

    private const int MostFailedTasks = 2;

    private int _given;
    private int _accepted;
    private int _failedTasks;
    private TaskWatch? _task;
    private RedfishException? _refused;

    /// <summary>What came of it.</summary>
    /// <param name="Power">The state last read back.</param>
    /// <param name="Orders">How many orders the service accepted.</param>
    /// <param name="Remark">What more there is to tell; empty when nothing.</param>
    internal readonly record struct Outcome(SystemPower Power, int Orders, string Remark);

    /// <summary>Ends when the wanted state was read back, or just before the deadline.</summary>
    /// <exception cref="RedfishException">The service failed in a way that can't be mended; the message then tells what is known of the order.</exception>
    public async Task<Outcome> RunAsync(ComputerSystem system, FenceRequest request, PowerState wanted)
    {
        var aim = wanted == PowerState.Off ? SystemPower.Off : SystemPower.On;
        var power = system.Power;
        if (power == aim)
        {
            return new Outcome(power, 0, "");
        }

        var (target, value) = await ActionAsync(system, wanted).ConfigureAwait(false);
        if (!await LateOrder.IsAllowedAsync(request, wanted).ConfigureAwait(false))
        {
            throw new RedfishException(FenceFailure.Unreachable, Recovery.None, $"{options.Bmc}: {LateOrder.Detail}");
        }

        var rest = await OrderAsync(target, value).ConfigureAwait(false);
        var look = new LastLook(deadline.Remaining);
        try
        {
            for (var pause = s_firstPause; ; pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, s_longestPause.Ticks)))
            {
                power = (await finder.ReadAsync(system.Path).ConfigureAwait(false)).Power;
                look.Answered();

                // Towards the end it is read more often, so that a second order still has its time.
                var wait = pause < deadline.Remaining / 4 ? pause : deadline.Remaining / 4;
                var last = wait < s_firstPause;
                if (power != aim && _accepted == 0 && _refused is { } refused && (last || refused.Recovery != Recovery.Repeat))
                {
                    throw refused;
                }

                if (power == aim || last)
                {
                    return new Outcome(power, _accepted, Remark(power == aim));
                }

                if (_task is { } task)
                {
                    await task.LookAsync().ConfigureAwait(false);
                    if (task.Failed && ++_failedTasks == MostFailedTasks)
                    {
                        throw new RedfishException(FenceFailure.Device, Recovery.None, $"{options.Bmc}: the task of the order to power {Word(wanted)} {task.State}. Check the BMC.");
                    }
                }

                var again = (_refused is { Recovery: Recovery.Repeat } && rest.Remaining == TimeSpan.Zero) || (_accepted == 1 && deadline.HalfGone) || _task is { Failed: true };
                if (again && await LateOrder.IsAllowedAsync(request, wanted).ConfigureAwait(false))
                {
                    rest = await OrderAsync(target, value).ConfigureAwait(false);
                }

                await Task.Delay(wait, cancellation).ConfigureAwait(false);
            }
        }
        catch (RedfishException error) when (error != _refused && look.WasCutOff(error.Failure))
        {
            return _accepted > 0 ? new Outcome(power, _accepted, Remark(done: false)) : throw (_refused ?? error);
        }
        catch (RedfishException error) when (_given > 0 && error != _refused)
        {
            // The BMC said "on" after the order and then nothing more: what an operator must know is both.
            throw new RedfishException(
                error.Failure, Recovery.None,
                $"{error.Message} Before that it was ordered to power {Word(wanted)} and {Answer}; the power state was last read as {power}."
                + (_refused is { IsSilence: false } refusal ? $" The refusal: {refusal.Message}" : ""));
        }
    }

    private string Answer => _accepted > 0 ? "accepted" : _refused is { IsSilence: false } ? "refused" : "did not acknowledge it";

    private static string Word(PowerState wanted) => wanted == PowerState.Off ? "off" : "on";

    private string Remark(bool done) =>
        done ? ""
        : _refused is { } refused ? $" The last order was refused: {refused.Message}"
        : _task is { } task ? $" Its task {task.State}."
        : "";

    private async Task<(string Target, string Value)> ActionAsync(ComputerSystem system, PowerState wanted)
    {
        var action = await ResetOf.ReadAsync(system, options, bmc).ConfigureAwait(false);
        return (action.Target, ResetOf.Value(action, system, wanted, options, shield));
    }

    // Returns how long a refused order is not to be repeated.
    private async Task<Deadline> OrderAsync(string target, string value)
    {
        var former = bmc.IsTimeShort ? _refused : null;
        _refused = null;
        _given++;
        try
        {
            var body = Encoding.UTF8.GetBytes(new JsonObject { ["ResetType"] = value }.ToJsonString());
            var answer = await bmc.AskOnceAsync(HttpMethod.Post, target, body).ConfigureAwait(false);
            _accepted++;
            _task = TaskWatch.Of(answer, bmc, shield);
            return default;
        }
        catch (RedfishException error) when (error.Failure is not (FenceFailure.Privilege or FenceFailure.Authentication))
        {
            // The machine may have gone off by itself, and then the order is refused; or its answer was lost, and it went off by the order.
            _refused = error.IsSilence ? former ?? error : error;
            _task = null;
            return new Deadline(bmc.PauseFor(error, s_longestPause) ?? TimeSpan.Zero);
        }
    }
}
