using Cluster.Fencing.Ipmi.Identity;

namespace Cluster.Fencing.Ipmi;

/// <summary>
/// Fences by the power switch of a BMC over IPMI 2.0 (RMCP+). Each action opens a session of its own. Success of
/// <see cref="FenceAction.Off"/> means that the BMC's chassis status said "off" in that session after the order, or before any.
/// </summary>
internal sealed class IpmiAgent(IpmiOptions options, ISecretSource secrets) : IFenceAgent
{
    private string? _onlyTarget;

    /// <inheritdoc />
    public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
    {
        var deadline = new Deadline(request.Deadline);
        return ConnectedAsync(
            request.Target,
            deadline,
            async bmc => await WrongMachineAsync(bmc, request).ConfigureAwait(false) ?? request.Action switch
            {
                FenceAction.Off => await SwitchAsync(bmc, PowerState.Off, deadline, cancellation).ConfigureAwait(false),
                FenceAction.On => await SwitchAsync(bmc, PowerState.On, deadline, cancellation).ConfigureAwait(false),
                FenceAction.Monitor => await MonitorAsync(bmc).ConfigureAwait(false),
                _ => await ReadAsync(bmc).ConfigureAwait(false),
            },
            failed => failed,
            cancellation);
    }

    /// <summary>
    /// Opens a session at the privilege level that switching takes, reads the power, and asks the BMC whose it is: reach, credentials,
    /// privilege and identity in one session, without effect on the target.
    /// </summary>
    public Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation) => ConnectedAsync(
        request.Target,
        new Deadline(request.Deadline),
        async bmc =>
        {
            await bmc.RaiseAsync().ConfigureAwait(false);
            var power = await bmc.ReadPowerAsync().ConfigureAwait(false);
            var known = options.Identity.Count > 0 ? options.Identity : request.KnownIdentities;
            var seen = await bmc.ReadIdentityAsync(known).ConfigureAwait(false);
            var verdict = seen.Compare(known);
            var failure = verdict == ProbeVerdict.Bad ? FenceFailure.WrongTarget : FenceFailure.None;
            return new FenceProbe(
                ProbeVerdict.Good, ProbeVerdict.Good, ProbeVerdict.Good, verdict, power, seen.ToString(), failure,
                failure == FenceFailure.None
                    ? $"{Session(bmc)} reports power {power.ToString().ToLowerInvariant()}{(seen.IsEmpty ? "" : $" for {seen}")}."
                    : $"{Session(bmc)} belongs to {seen}, and {request.Target} is known as {string.Join(", ", known)}. Check 'address', "
                        + "or set 'identity' when this BMC tells another GUID than its system does.");
        },
        FenceProbe.From,
        cancellation);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<T> ConnectedAsync<T>(
        string target, Deadline deadline, Func<IpmiConnection, Task<T>> act, Func<FenceResult, T> fail, CancellationToken cancellation)
    {
        // One BMC that stood for two targets would be switched off for either, and be evidence for both.
        _onlyTarget ??= target;
        if (_onlyTarget != target)
        {
            return fail(FenceResult.Failed(
                FenceFailure.Configuration,
                $"{options.Bmc} is one machine's, and is asked for {target} after {_onlyTarget}, so nothing was asked of it. Configure a device for each."));
        }

        try
        {
            using var bmc = new IpmiConnection(options, options.Password(secrets), deadline, cancellation);
            return await act(bmc).ConfigureAwait(false);
        }
        catch (IpmiException error)
        {
            return fail(FenceResult.Failed(error.Failure, error.Message));
        }
        catch (FenceConfigurationException error)
        {
            return fail(FenceResult.Failed(FenceFailure.Configuration, error.Message));
        }
    }

    // Asked in the session of every action, before anything else: also a power state that was read counts as evidence.
    private async Task<FenceResult?> WrongMachineAsync(IpmiConnection bmc, FenceRequest request)
    {
        if (options.Identity.Count == 0)
        {
            return await OtherMachineAsync(bmc, request).ConfigureAwait(false);
        }

        var seen = await bmc.ReadIdentityAsync(options.Identity).ConfigureAwait(false);
        return seen.Compare(options.Identity) switch
        {
            ProbeVerdict.Good => null,
            ProbeVerdict.Bad => FenceResult.Failed(
                FenceFailure.WrongTarget,
                $"{Session(bmc)} belongs to {seen} and not to {options.Identity[0]}, so nothing was asked of it. Check 'address' and 'identity'."),
            _ => FenceResult.Failed(
                FenceFailure.Configuration,
                $"{Session(bmc)} tells {(seen.IsEmpty ? "nothing of its machine" : $"only {seen}")}, which cannot be compared with 'identity'. "
                + "Write there what it tells, or remove it."),
        };
    }

    // By what the nodes say of themselves. A BMC that tells nothing, or nothing that could be compared, is taken for the target's: most are, and a node must be fenced.
    private async Task<FenceResult?> OtherMachineAsync(IpmiConnection bmc, FenceRequest request)
    {
        if (request.Machine.IsUnknown)
        {
            return null;
        }

        string[] known = [.. request.Machine.Identities, .. BmcIdentity.Parts(request.Machine.FoundAs)];
        var seen = await bmc.LookAtIdentityAsync(known).ConfigureAwait(false);
        var verdict = seen.Compare(known);
        var other = verdict == ProbeVerdict.Good ? null : request.Machine.Others.FirstOrDefault(node => seen.Compare(node.Identities) == ProbeVerdict.Good);
        if (verdict == ProbeVerdict.Bad && other is null && !seen.IsWhole && known.Any(BmcIdentity.MayBeSerial))
        {
            // Many a BMC tells another GUID than its system does, and only the serial number settles it: neither to be switched off on the off chance, nor to be given up.
            return FenceResult.Failed(
                FenceFailure.TimedOut,
                $"{Session(bmc)} tells another GUID ({seen}) than {request.Target} does, and was too slow with the inventory that would tell its serial number, so nothing was asked of it. "
                + "It is asked again; set 'identity' to what it tells when that goes on.");
        }

        return verdict != ProbeVerdict.Bad && other is null ? null : FenceResult.Failed(
            FenceFailure.WrongTarget,
            $"{Session(bmc)} belongs to {(other is null ? seen : $"{other.Name} ({seen})")} and not to {request.Target}{(known.Length > 0 ? $", which is known as {string.Join(", ", known.Distinct())}" : "")}, "
            + "so nothing was asked of it. Check 'address', or set 'identity' when this BMC tells another GUID than its system does.");
    }

    private async Task<FenceResult> MonitorAsync(IpmiConnection bmc)
    {
        await bmc.RaiseAsync().ConfigureAwait(false);
        return await ReadAsync(bmc).ConfigureAwait(false);
    }

    private async Task<FenceResult> ReadAsync(IpmiConnection bmc)
    {
        var power = await bmc.ReadPowerAsync().ConfigureAwait(false);
        return FenceResult.Done(power, $"{Session(bmc)} reports power {power.ToString().ToLowerInvariant()}.");
    }

    private async Task<FenceResult> SwitchAsync(
        IpmiConnection bmc, PowerState wanted, Deadline deadline, CancellationToken cancellation)
    {
        var (power, orders) = await PowerOrder.RunAsync(bmc, wanted, deadline, cancellation).ConfigureAwait(false);
        var word = wanted.ToString().ToLowerInvariant();
        if (power == wanted)
        {
            var detail = orders == 0
                ? $"{Session(bmc)} reports that the power was {word} already."
                : $"{Session(bmc)} was ordered to power {word} and then reported power {word}.";
            return wanted == PowerState.Off ? FenceResult.ObservedOff(detail) : FenceResult.Done(power, detail);
        }

        return FenceResult.Failed(
            wanted == PowerState.Off ? FenceFailure.StillOn : FenceFailure.TimedOut,
            $"{Session(bmc)} accepted the order to power {word} ({orders}x) but still reported power "
            + $"{power.ToString().ToLowerInvariant()} after {deadline.Elapsed.TotalSeconds:0.0} s. "
            + $"Power the node {word} by hand and check the BMC.",
            power);
    }

    private string Session(IpmiConnection bmc) => $"{options.Bmc} (cipher suite {bmc.CipherSuite})";
}
