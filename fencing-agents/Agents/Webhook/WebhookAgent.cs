using Cluster.Fencing.Http;

namespace Cluster.Fencing.Webhook;

/// <summary>
/// Fences by a web service of the operator's. Success of <see cref="FenceAction.Off"/> means that the service, asked after the order,
/// said that the target is off; what it answered to the order itself is not taken for proof.
/// </summary>
internal sealed class WebhookAgent(WebhookOptions options, ISecretSource secrets) : IFenceAgent
{
    private const int LongestAnswer = 64 * 1024;

    /// <inheritdoc />
    public async Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        try
        {
            if (request.Action == FenceAction.On && options.IsFabric)
            {
                options.Targets.CheckOwn(request.Target, request.Plugs);
            }
            else
            {
                options.Targets.Check(request.Target, request.Plugs);
            }

            var secret = options.Secret(secrets);
            using var server = new TrustedServer(options.Url, HookCall.Called(options), options.Trust, LongestAnswer, request.Deadline);
            var call = new HookCall(options, secret, server, request, cancellation);
            return request.Action switch
            {
                FenceAction.Off => await SwitchAsync(call, request, PowerState.Off).ConfigureAwait(false),
                FenceAction.On => await SwitchAsync(call, request, PowerState.On).ConfigureAwait(false),
                FenceAction.Monitor => await MonitorAsync(call).ConfigureAwait(false),
                _ => await StatusAsync(call, request).ConfigureAwait(false),
            };
        }
        catch (HttpFailure error)
        {
            return FenceResult.Failed(error.Failure, error.Message);
        }
        catch (FenceConfigurationException error)
        {
            return FenceResult.Failed(FenceFailure.Configuration, error.Message);
        }
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<FenceResult> MonitorAsync(HookCall call)
    {
        var answer = HookStatus.Of([await call.MonitorAsync().ConfigureAwait(false)]);
        return FenceResult.Done(answer.Power, Said($"{call.Name} answers.", answer));
    }

    private static async Task<FenceResult> StatusAsync(HookCall call, FenceRequest request)
    {
        var answer = await call.StatusAsync().ConfigureAwait(false);
        var power = answer.Power;
        return power == PowerState.Unknown
            ? FenceResult.Failed(FenceFailure.Device, Said($"{call.Name} does not know the power of {request.Target}.", answer))
            : FenceResult.Done(power, Said($"{call.Name} reports {request.Target} {Word(power)}.", answer)) with { HasSupplyOff = answer.HasSupplyOff };
    }

    private async Task<FenceResult> SwitchAsync(HookCall call, FenceRequest request, PowerState wanted)
    {
        var word = Word(wanted);
        var id = HookCall.NewId();
        var ordered = false;
        var last = PowerState.Unknown;
        var look = new LastLook(call.Remaining, options.Poll);
        HttpFailure? trouble = null;
        HttpFailure? before = null;
        while (true)
        {
            before = ordered ? trouble : trouble ?? before;
            try
            {
                trouble = ordered ? null : await OrderAsync(call, word, id).ConfigureAwait(false);
                if (trouble is not null && wanted == PowerState.On && options.IsFabric)
                {
                    // It may be under way, and a later success would hide that: see FenceAction.On.
                    return FenceResult.Failed(trouble.Failure, trouble.Message);
                }

                ordered |= trouble is null;
                var answer = await call.StatusAsync().ConfigureAwait(false);
                last = answer.Power;
                if (ordered)
                {
                    look.Answered();
                }

                // A cut has many steps, so its "off" does not overrule an order that failed. Power is one fact, however it went off.
                if (last == wanted && (wanted == PowerState.Off ? ordered || !options.IsFabric : !answer.HasSupplyOff))
                {
                    var order = trouble is null ? $"{call.Name} was asked to switch {request.Target} {word} and" : $"{trouble.Message} Yet it";
                    return Reached(wanted, Said($"{order} then reported it {word}.", answer));
                }
            }
            catch (HttpFailure error) when (error.MayPass)
            {
                trouble ??= error;
            }
            catch (HttpFailure error) when (before is not null && error.Failure == FenceFailure.TimedOut)
            {
                // The last try was cut short by the deadline; the ones before tell why there had to be so many.
                return Failed(before, request, wanted, last, ordered);
            }
            catch (HttpFailure error) when (look.WasCutOff(error.Failure))
            {
                return Unchanged(call, request, wanted, last);
            }
            catch (HttpFailure error)
            {
                return Failed(error, request, wanted, last, ordered);
            }

            if (call.Remaining <= options.Poll)
            {
                return trouble is { } failed ? Failed(failed, request, wanted, last, ordered) : Unchanged(call, request, wanted, last);
            }

            await call.PauseAsync(options.Poll).ConfigureAwait(false);
        }
    }

    // An order that met with trouble may have been carried out all the same: the target is looked at next in any case.
    private async Task<HttpFailure?> OrderAsync(HookCall call, string action, string id)
    {
        try
        {
            await call.AskAsync(options.Url, action, id).ConfigureAwait(false);
            return null;
        }
        catch (HttpFailure error) when (error.MayPass)
        {
            return error;
        }
    }

    private FenceResult Reached(PowerState wanted, string detail) => wanted == PowerState.On ? FenceResult.Done(PowerState.On, detail)
        : options.IsFabric ? FenceResult.FabricCut(detail)
        : FenceResult.ObservedOff(detail);

    private static FenceResult Unchanged(HookCall call, FenceRequest request, PowerState wanted, PowerState last) => FenceResult.Failed(
        wanted == PowerState.Off && last == PowerState.On ? FenceFailure.StillOn : FenceFailure.TimedOut,
        $"{call.Name} accepted the order to switch {request.Target} {Word(wanted)}, but reported it {Word(last)} when time ran out. "
        + $"Switch it {Word(wanted)} by hand and check the service.",
        last);

    private static FenceResult Failed(HttpFailure error, FenceRequest request, PowerState wanted, PowerState last, bool ordered)
    {
        if (ordered)
        {
            return FenceResult.Failed(
                error.Failure, $"{error.Message} Before that it accepted the order to switch {request.Target} {Word(wanted)}; it was last reported {Word(last)}.", last);
        }

        if (wanted != PowerState.Off || last != PowerState.Off)
        {
            return FenceResult.Failed(error.Failure, error.Message, last);
        }

        var detail = $"{error.Message} It reports the target off, which proves nothing after a failed order.";
        return FenceResult.Failed(error.Failure, detail) with { IsOffUnfinished = true };
    }

    private static string Word(PowerState power) => power.ToString().ToLowerInvariant();

    private static string Said(string detail, HookStatus answer) => string.IsNullOrEmpty(answer.Detail) ? detail : $"{detail} It answered: {answer.Detail}";
}
