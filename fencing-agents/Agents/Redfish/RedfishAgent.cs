using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>
/// Fences by the power switch of a BMC over Redfish. Each action opens a session of its own and closes it when its outcome is known: a session that were kept between probes would
/// take, for each node of the cluster, one of the handful that a BMC has room for. Success of <see cref="FenceAction.Off"/> means that the system's PowerState was read as Off after the
/// order, or before any.
/// </summary>
internal sealed class RedfishAgent(RedfishOptions options, ISecretSource secrets, TimeProvider time) : IFenceAgent
{
    private const int LongestDetail = 2000;

    private static readonly TimeSpan s_margin = TimeSpan.FromMilliseconds(200);

    private readonly LoginGuard _guard = new(time);
    private readonly KnownPrivilege _privilege = new(time);
    private readonly List<Task> _farewells = [];

    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        var purpose = request.Action is FenceAction.Off or FenceAction.On ? LoginPurpose.Switch : LoginPurpose.Look;
        return WithBmcAsync(
            purpose, request.Deadline,
            bmc => request.Action switch
            {
                FenceAction.Off => EachAsync(bmc, request, PowerState.Off, cancellation),
                FenceAction.On => EachAsync(bmc, request, PowerState.On, cancellation),
                _ => EachAsync(bmc, request, wanted: null, cancellation),
            },
            (bmc, error) => FenceResult.Failed(error.Failure, Told(bmc, error.Message)),
            cancellation);
    }

    /// <inheritdoc />
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) =>
        WithBmcAsync(
            LoginPurpose.Look, request.Deadline,
            async bmc =>
            {
                var probe = await RedfishProbe.RunAsync(bmc, options, request, _privilege).ConfigureAwait(false);
                return probe with { Detail = Told(bmc, probe.Detail) };
            },
            (bmc, error) => RedfishProbe.Failed(bmc?.Login, error, Told(bmc, error.Message)),
            cancellation);

    /// <inheritdoc />
    public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) =>
        WithBmcAsync(
            LoginPurpose.Look, deadline,
            async bmc =>
            {
                var systems = await bmc.Finder.AllAsync().ConfigureAwait(false);
                var targets = systems.Select(each => new FenceTarget(
                    bmc.Shield.Clean(each.Id), bmc.Shield.Clean(each.Identity.HostName), ComputerSystem.Seen(each.Power)));
                return new FenceTargetList([.. targets], FenceFailure.None, Told(bmc, $"{options.Bmc} has {systems.Count} system{(systems.Count == 1 ? "" : "s")}."));
            },
            (bmc, error) => new FenceTargetList([], error.Failure, Told(bmc, error.Message)),
            cancellation);

    /// <inheritdoc />
    public async ValueTask DisposeAsync() => await Task.WhenAll(_farewells).ConfigureAwait(false);

    private async Task<T> WithBmcAsync<T>(
        LoginPurpose purpose, TimeSpan budget, Func<RedfishBmc, Task<T>> act, Func<RedfishBmc?, RedfishException, T> fail, CancellationToken cancellation)
    {
        // A little less than it may take: whoever waits for it gives up at the deadline, and would never hear the reason.
        var deadline = new Deadline(budget - (budget / 10 < s_margin ? budget / 10 : s_margin));
        RedfishBmc? bmc = null;
        try
        {
            bmc = RedfishBmc.Open(options, options.Password(secrets), purpose, _guard, deadline, cancellation);
            return await act(bmc).ConfigureAwait(false);
        }
        catch (RedfishException error)
        {
            return fail(bmc, error.Message.Contains(options.Bmc, StringComparison.Ordinal) ? error : error.At(options.Bmc));
        }
        catch (FenceConfigurationException error)
        {
            return fail(bmc, new RedfishException(FenceFailure.Configuration, Recovery.None, error.Message) { Reached = false });
        }
        finally
        {
            // The outcome does not wait for it. Who disposes the agent does.
            _farewells.RemoveAll(each => each.IsCompleted);
            if (bmc is not null)
            {
                _farewells.Add(bmc.FarewellAsync());
            }
        }
    }

    private async Task<FenceResult> EachAsync(RedfishBmc bmc, FenceRequest request, PowerState? wanted, CancellationToken cancellation)
    {
        // All are found and checked before the first is switched.
        var systems = await bmc.Finder.FindAsync(request.Target, request.Plugs).ConfigureAwait(false);
        foreach (var system in systems)
        {
            RequireTargets(bmc, system, request);
        }

        List<FenceResult> results = [];
        foreach (var system in systems)
        {
            var result = wanted is { } aim ? await SwitchAsync(bmc, system, request, aim, cancellation).ConfigureAwait(false) : Read(bmc, system);
            if (!result.Succeeded)
            {
                return result;
            }

            results.Add(result);
        }

        // A node of several parts is on while one of them is.
        var power = results.Exists(each => each.Power == PowerState.On) ? PowerState.On
            : results.TrueForAll(each => each.Power == PowerState.Off) ? PowerState.Off
            : PowerState.Unknown;
        return results[^1] with
        {
            Power = power,
            HasSupplyOff = power == PowerState.On && results.Exists(each => each.Power != PowerState.On),
            Detail = Told(bmc, string.Join(' ', results.Select(each => each.Detail))),
        };
    }

    // What it says came with its power state, in the session that switches it. A system that says nothing is taken for the target's: a node must be fenced.
    private void RequireTargets(RedfishBmc bmc, ComputerSystem system, FenceRequest request)
    {
        var seen = system.Identity;
        if (seen.Judge(request.Machine) is { Verdict: ProbeVerdict.Bad } verdict)
        {
            throw new RedfishException(
                FenceFailure.WrongTarget, Recovery.None,
                $"{options.Bmc}, system {system.Id}, is {verdict.OtherNode ?? "another machine"} and not {request.Target}: it reports {seen.Words}. "
                    + "It was neither read nor switched. Check which BMC has this address.");
        }
    }

    private FenceResult Read(RedfishBmc bmc, ComputerSystem system) =>
        FenceResult.Done(ComputerSystem.Seen(system.Power), $"{Where(bmc, system)} reports power state {system.Power}.");

    private async Task<FenceResult> SwitchAsync(RedfishBmc bmc, ComputerSystem system, FenceRequest request, PowerState wanted, CancellationToken cancellation)
    {
        var order = new PowerOrder(options, bmc.Connection, bmc.Shield, bmc.Finder, bmc.Deadline, cancellation);
        var (power, orders, remark) = await order.RunAsync(system, request, wanted).ConfigureAwait(false);
        var seen = ComputerSystem.Seen(power);
        var word = wanted == PowerState.Off ? "off" : "on";
        if (power == (wanted == PowerState.Off ? SystemPower.Off : SystemPower.On))
        {
            var detail = orders == 0
                ? $"{Where(bmc, system)} reports power state {power} without an order having been accepted."
                : $"{Where(bmc, system)} was ordered to power {word} and then reported power state {power}.";
            return wanted == PowerState.Off ? FenceResult.ObservedOff(detail) : FenceResult.Done(PowerState.On, detail);
        }

        return FenceResult.Failed(
            orders == 0 ? FenceFailure.Device : wanted == PowerState.Off ? FenceFailure.StillOn : FenceFailure.TimedOut,
            Told(bmc, $"{Where(bmc, system)} accepted {orders} order{(orders == 1 ? "" : "s")} to power {word} but still reported power state {power} after "
                + $"{bmc.Deadline.Elapsed.TotalSeconds:0.0} s.{remark} Power the node {word} by hand and check the BMC."),
            seen);
    }

    private string Where(RedfishBmc bmc, ComputerSystem system) =>
        $"{options.Bmc}, system {system.Id}{(bmc.Login.IsBasic && options.Authentication == AuthenticationKind.Auto ? " (no session was available: basic authentication)" : "")},";

    // Every text that leaves the agent passes here.
    private string Told(RedfishBmc? bmc, string detail)
    {
        var clean = bmc?.Shield.Clean(detail, LongestDetail) ?? detail;
        return options.IsPlain && bmc is not null ? $"{clean} The password went over the network in the clear (tls: plain)." : clean;
    }
}
