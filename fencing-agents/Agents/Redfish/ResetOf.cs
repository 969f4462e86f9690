using Cluster.Fencing.Redfish.Http;
using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>Finds out how a system is switched.</summary>
internal static class ResetOf
{
    /// <summary>The system's action, with the values that it allows wherever the service says them.</summary>
    /// <exception cref="RedfishException">There is none.</exception>
    public static async Task<ResetAction> ReadAsync(ComputerSystem system, RedfishOptions options, RedfishConnection bmc)
    {
        var action = system.Reset ?? throw new RedfishException(
            FenceFailure.Configuration, Recovery.None,
            $"{options.Bmc} offers no reset action for system {system.Id}: it cannot be switched there, or not by this account. Check the account's role, or use another device.");
        if (action.Allowed is not null || action.Info.Length == 0)
        {
            return action;
        }

        try
        {
            var answer = await bmc.LookAsync(action.Info).ConfigureAwait(false);
            return answer.Succeeded && answer.TryObject() is { } info ? action with { Allowed = ResetAction.AllowedBy(info) } : action;
        }
        catch (RedfishException)
        {
            // ActionInfo is optional: without it the standard value is posted, and the power state shows whether it worked.
            return action;
        }
    }

    /// <summary>The value that brings about what is wanted.</summary>
    /// <exception cref="RedfishException">The service allows none.</exception>
    public static string Value(ResetAction action, ComputerSystem system, PowerState wanted, RedfishOptions options, SecretShield shield) =>
        action.ValueFor(wanted) ?? throw new RedfishException(
            FenceFailure.Configuration, Recovery.None,
            $"{options.Bmc} does not let system {system.Id} be powered {(wanted == PowerState.Off ? "off at once (ForceOff)" : "on (On)")}; "
                + $"it allows: {shield.Clean(string.Join(", ", action.Allowed ?? []))}. Use another device for this node.");
}
