using System.Text.Json;
using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>
/// Finds out whether the account may reset a system: that takes the privilege ConfigureComponents (DSP0266, 13.5; the base privilege registry). Not every service shows it, and what is
/// not shown is not held against it.
/// </summary>
internal sealed class PrivilegeCheck(RedfishOptions options, RedfishConnection bmc)
{
    private const string Needed = "ConfigureComponents";
    private const int MostAccounts = 16;

    private static readonly string[] s_enough = ["Administrator", "Operator"];

    /// <summary>The verdict, and the role by which it was found.</summary>
    public async Task<(ProbeVerdict Verdict, string Role)> RunAsync()
    {
        try
        {
            return await RoleAsync().ConfigureAwait(false) is { Length: > 0 } role ? (await JudgeAsync(role).ConfigureAwait(false), ComputerSystem.LastSegment(role)) : (ProbeVerdict.Unknown, "");
        }
        catch (RedfishException)
        {
            return (ProbeVerdict.Unknown, "");
        }
    }

    // A link to the role, or its name alone.
    private async Task<string> RoleAsync()
    {
        if (bmc.SessionPath.Length > 0 && await TryAsync(bmc.SessionPath).ConfigureAwait(false) is { } session
            && Fields.Texts(session, "Roles") is [var role])
        {
            return role;
        }

        if (await TryAsync(bmc.Root.AccountService).ConfigureAwait(false) is not { } service
            || Fields.Link(service, "Accounts") is not { Length: > 0 } accounts
            || await TryAsync(accounts).ConfigureAwait(false) is not { } members)
        {
            return "";
        }

        // Many services call an account's resource by its user's name: that one is looked at first.
        var links = Fields.Each(members, "Members").Select(member => Fields.Text(member, "@odata.id")).Where(link => link.Length > 0)
            .OrderByDescending(link => ComputerSystem.LastSegment(link) == options.User).Take(MostAccounts);
        foreach (var link in links)
        {
            if (await TryAsync(link).ConfigureAwait(false) is { } account && Fields.Text(account, "UserName") == options.User)
            {
                return Fields.Link(Fields.Of(account, "Links"), "Role") is { Length: > 0 } linked ? linked : Fields.Text(account, "RoleId");
            }
        }

        return "";
    }

    private async Task<ProbeVerdict> JudgeAsync(string role)
    {
        var link = role.StartsWith('/') ? role : $"{bmc.Root.AccountService.TrimEnd('/')}/Roles/{Uri.EscapeDataString(role)}";
        var name = ComputerSystem.LastSegment(role);
        if (await TryAsync(link).ConfigureAwait(false) is { } read && Fields.Texts(read, "AssignedPrivileges") is { } privileges)
        {
            var oem = Fields.Texts(read, "OemPrivileges") is { Count: > 0 };
            return privileges.Contains(Needed, StringComparer.OrdinalIgnoreCase) ? ProbeVerdict.Good : oem ? ProbeVerdict.Unknown : ProbeVerdict.Bad;
        }

        return s_enough.Contains(name, StringComparer.OrdinalIgnoreCase) ? ProbeVerdict.Good
            : name.Equals("ReadOnly", StringComparison.OrdinalIgnoreCase) ? ProbeVerdict.Bad
            : ProbeVerdict.Unknown;
    }

    private async Task<JsonElement?> TryAsync(string link)
    {
        var answer = await bmc.LookAsync(link).ConfigureAwait(false);
        return answer.Succeeded ? answer.TryObject() : null;
    }
}
