using System.Globalization;
using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>AccountService, accounts and roles.</summary>
internal sealed class AccountResources(SimulatorOptions options, Gatekeeper gate)
{
    public const string Path = "/redfish/v1/AccountService";

    private static readonly string[] s_roles = ["Administrator", "Operator", "ReadOnly"];

    /// <summary>What the standard roles may do (DSP0266, 13.5).</summary>
    public static string[] Privileges(string role) => role switch
    {
        "Administrator" => ["Login", "ConfigureManager", "ConfigureUsers", "ConfigureSelf", "ConfigureComponents"],
        "Operator" => ["Login", "ConfigureSelf", "ConfigureComponents"],
        _ => ["Login", "ConfigureSelf"],
    };

    public Reply? Get(string path, Caller caller)
    {
        if (path == Path)
        {
            return Reply.Of(new JsonObject
            {
                ["@odata.id"] = Path,
                ["@odata.type"] = "#AccountService.v1_15_1.AccountService",
                ["Id"] = "AccountService",
                ["Name"] = "Account Service",
                ["ServiceEnabled"] = true,
                ["AccountLockoutThreshold"] = options.LockoutThreshold,
                ["AccountLockoutDuration"] = (int)options.LockoutDuration.TotalSeconds,
                ["Accounts"] = Collections.Link($"{Path}/Accounts"),
                ["Roles"] = Collections.Link($"{Path}/Roles"),
            });
        }

        if (path == $"{Path}/Roles")
        {
            return Reply.Of(Collections.Of(path, "#RoleCollection.RoleCollection", "Roles", s_roles.Select(role => $"{Path}/Roles/{role}")));
        }

        if (s_roles.FirstOrDefault(each => path == $"{Path}/Roles/{each}") is { } found)
        {
            return Reply.Of(new JsonObject
            {
                ["@odata.id"] = path,
                ["@odata.type"] = "#Role.v1_3_2.Role",
                ["Id"] = found,
                ["RoleId"] = found,
                ["Name"] = "User Role",
                ["IsPredefined"] = true,
                ["AssignedPrivileges"] = new JsonArray([.. Privileges(found).Select(each => JsonValue.Create(each))]),
                ["OemPrivileges"] = new JsonArray(),
            });
        }

        if (path == $"{Path}/Accounts")
        {
            return Reply.Of(Collections.Of(
                path, "#ManagerAccountCollection.ManagerAccountCollection", "Accounts", options.Users.Select((user, at) => AccountPath(user, at))));
        }

        for (var at = 0; at < options.Users.Count; at++)
        {
            if (path == AccountPath(options.Users[at], at))
            {
                return caller.User == options.Users[at] || caller.Has("ConfigureUsers")
                    ? Reply.Of(Account(path, options.Users[at]))
                    : ErrorBodies.Error(403, "InsufficientPrivilege");
            }
        }

        return null;
    }

    private string AccountPath(RedfishUser user, int at) =>
        string.Create(CultureInfo.InvariantCulture, $"{Path}/Accounts/{(options.NumbersAccounts ? at + 1 : user.Name)}");

    private JsonObject Account(string path, RedfishUser user) => new()
    {
        ["@odata.id"] = path,
        ["@odata.type"] = "#ManagerAccount.v1_12_1.ManagerAccount",
        ["Id"] = path.Split('/')[^1],
        ["Name"] = "User Account",
        ["UserName"] = user.Name,
        ["Password"] = null,
        ["Enabled"] = true,
        ["Locked"] = gate.IsLocked(user.Name),
        ["RoleId"] = user.Role,
        ["AccountTypes"] = new JsonArray("Redfish"),
        ["Links"] = new JsonObject { ["Role"] = Collections.Link($"{Path}/Roles/{user.Role}") },
    };
}
