using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>Finds out whether the target could be switched off now, without switching it.</summary>
internal static class RedfishProbe
{
    public static async Task<FenceProbe> RunAsync(RedfishBmc bmc, RedfishOptions options, ProbeRequest request, KnownPrivilege known)
    {
        var systems = await bmc.Finder.FindAsync(request.Target, request.Plugs).ConfigureAwait(false);
        foreach (var system in systems)
        {
            var action = await ResetOf.ReadAsync(system, options, bmc.Connection).ConfigureAwait(false);
            ResetOf.Value(action, system, PowerState.Off, options, bmc.Shield);
        }

        var (privilege, role) = await known.LookAsync(new PrivilegeCheck(options, bmc.Connection).RunAsync).ConfigureAwait(false);
        var identities = systems.ConvertAll(each => Identify(each, options, request));
        var identity = identities.Contains(ProbeVerdict.Bad) ? ProbeVerdict.Bad : identities.Contains(ProbeVerdict.Unknown) ? ProbeVerdict.Unknown : ProbeVerdict.Good;
        var seen = bmc.Shield.Clean(string.Join("; ", systems.Select(each => SeenIdentity(each, options))));
        var power = systems.Exists(each => ComputerSystem.Seen(each.Power) == PowerState.On) ? PowerState.On
            : systems.TrueForAll(each => each.Power == SystemPower.Off) ? PowerState.Off
            : PowerState.Unknown;
        var failure = identity == ProbeVerdict.Bad ? FenceFailure.WrongTarget : privilege == ProbeVerdict.Bad ? FenceFailure.Privilege : FenceFailure.None;
        var where = $"{options.Bmc}, system {bmc.Shield.Clean(string.Join(", ", systems.Select(each => each.Id)))},";
        var detail = failure switch
        {
            FenceFailure.WrongTarget => $"{where} is another machine than {request.Target}: it reports {seen}. Check which BMC has this address.",
            FenceFailure.Privilege =>
                $"{where} can be read, but user '{options.User}' may not switch it: the role {bmc.Shield.Clean(role)} has no privilege ConfigureComponents. Give the account the role Operator.",
            _ => $"{where} reports power state {systems[0].Power} and can be powered off{(role.Length > 0 ? $" by the role {bmc.Shield.Clean(role)}" : "")}.",
        };
        return new FenceProbe(ProbeVerdict.Good, ProbeVerdict.Good, privilege, identity, power, seen, failure, detail)
        {
            HasSupplyOff = power == PowerState.On && systems.Exists(each => ComputerSystem.Seen(each.Power) != PowerState.On),
        };
    }

    /// <summary>What a failure tells of the path, given how far the probe came.</summary>
    public static FenceProbe Failed(RedfishLogin? login, RedfishException error, string detail)
    {
        var reached = login is { WasReached: true } || (login is not null && error.Reached && error.Failure is not (FenceFailure.Unreachable or FenceFailure.TimedOut));
        var accepted = login is { WasAccepted: true };
        return new FenceProbe(
            reached ? ProbeVerdict.Good : login is null || error.Failure == FenceFailure.Configuration ? ProbeVerdict.Unknown : ProbeVerdict.Bad,
            accepted ? ProbeVerdict.Good : error.Failure == FenceFailure.Authentication ? ProbeVerdict.Bad : ProbeVerdict.Unknown,
            error.Failure == FenceFailure.Privilege ? ProbeVerdict.Bad : ProbeVerdict.Unknown,
            error.Failure == FenceFailure.WrongTarget ? ProbeVerdict.Bad : ProbeVerdict.Unknown,
            PowerState.Unknown,
            "",
            error.Failure,
            detail);
    }

    // A system without any identity is still known by its address, so that two devices for one system can be noticed.
    private static string SeenIdentity(ComputerSystem system, RedfishOptions options) =>
        system.Identity.Words is { Length: > 0 } words
            ? words
            : options.Origin.GetLeftPart(UriPartial.Authority) + system.Path.TrimEnd('/');

    // What the configuration says of the machine was compared when the system was found; what the node says of itself is compared here.
    private static ProbeVerdict Identify(ComputerSystem system, RedfishOptions options, ProbeRequest request)
    {
        var verdict = system.Identity.Judge(new KnownMachine(request.KnownIdentities, "", [])).Verdict;
        return verdict == ProbeVerdict.Unknown && !options.Expected.IsEmpty ? ProbeVerdict.Good : verdict;
    }
}
