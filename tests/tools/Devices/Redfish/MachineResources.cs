using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Systems, chassis and the manager.</summary>
internal sealed class MachineResources(IReadOnlyList<Machine> machines, RedfishFaults faults)
{
    public const string Systems = "/redfish/v1/Systems";
    public const string Chassis = "/redfish/v1/Chassis";
    public const string Managers = "/redfish/v1/Managers";

    private const string Manager = $"{Managers}/BMC";
    private const string SystemReset = "/Actions/ComputerSystem.Reset";
    private const string ChassisReset = "/Actions/Chassis.Reset";

    private readonly List<string> _orders = [];

    /// <summary>The values of ResetType that were accepted, in order, each with its system's id.</summary>
    public IReadOnlyList<string> Orders => _orders;

    public Reply? Get(string path, string? skip)
    {
        if (path == Systems)
        {
            return Page(Collections.Of(path, "#ComputerSystemCollection.ComputerSystemCollection", "Systems", machines.Select(each => each.Path)), skip);
        }

        if (path == Chassis)
        {
            return Reply.Of(Collections.Of(path, "#ChassisCollection.ChassisCollection", "Chassis", machines.Select(each => each.ChassisPath)));
        }

        if (path == Managers)
        {
            return Reply.Of(Collections.Of(path, "#ManagerCollection.ManagerCollection", "Managers", [Manager]));
        }

        if (path == Manager)
        {
            return Reply.Of(DescribeManager());
        }

        foreach (var machine in machines)
        {
            if (path == machine.Path)
            {
                return Powered(machine, Describe(machine));
            }

            if (path == machine.ChassisPath)
            {
                return Powered(machine, DescribeChassis(machine));
            }

            if (path == $"{machine.Path}/ResetActionInfo" && faults is { UsesActionInfo: true, LacksActionInfo: false })
            {
                return Reply.Of(ActionInfo(path));
            }
        }

        return null;
    }

    /// <summary>POST to an action; null when there is none at this path.</summary>
    public Reply? Post(string path, JsonObject? body, Caller caller, TaskTable tasks, Func<string, string> location)
    {
        var machine = machines.FirstOrDefault(each => path == each.Path + SystemReset || path == each.ChassisPath + ChassisReset);
        if (machine is null || faults.HasNoReset)
        {
            return null;
        }

        if (!caller.Has("ConfigureComponents"))
        {
            return ErrorBodies.Error(403, "InsufficientPrivilege");
        }

        var action = path.Split('/')[^1];
        if (body is null)
        {
            return ErrorBodies.Error(400, "MalformedJSON");
        }

        if (body.FirstOrDefault(each => each.Key != "ResetType") is { Key: { } unknown })
        {
            return ErrorBodies.Error(400, "ActionParameterUnknown", action, unknown);
        }

        if (body["ResetType"] is not JsonValue value || !value.TryGetValue(out string? reset))
        {
            return ErrorBodies.Error(400, "ActionParameterMissing", action, "ResetType");
        }

        if (!faults.AllowedResets.Contains(reset, StringComparer.Ordinal))
        {
            return ErrorBodies.Error(400, "ActionParameterValueNotInList", reset, "ResetType", action);
        }

        if (faults.ConflictingOrders > 0)
        {
            faults.ConflictingOrders--;
            return ErrorBodies.Error(409, "ResourceInUse");
        }

        if (faults.RefusesWhatIsSo && (reset == "ForceOff") == (machine.PowerState() == "Off"))
        {
            return ErrorBodies.Error(409, "ResourceInStandby");
        }

        _orders.Add($"{machine.System.Id} {reset}");
        if (faults.MakesTasks)
        {
            return tasks.Begin(() => machine.Obey(reset), location);
        }

        machine.Obey(reset);
        return new Reply(204);
    }

    // One member a page.
    private Reply Page(JsonObject collection, string? skip)
    {
        if (!faults.GivesMembersInPages)
        {
            return Reply.Of(collection);
        }

        var at = skip is null ? 0 : int.Parse(skip, System.Globalization.CultureInfo.InvariantCulture);
        collection.Remove("Members@odata.count");
        collection["Members"] = new JsonArray(Collections.Link(machines[at].Path));
        if (at + 1 < machines.Count)
        {
            collection["Members@odata.nextLink"] = $"{Systems}?$skip={at + 1}";
        }

        return Reply.Of(collection);
    }

    private Reply Powered(Machine machine, JsonObject body)
    {
        if (faults.PowerStateJson is { } json)
        {
            return new Reply(200) { Text = $"{{\"PowerState\":{json},{body.ToJsonString()[1..]}" };
        }

        body["PowerState"] = machine.PowerState();
        return faults.SaysPowerStateTwice
            ? new Reply(200) { Text = $"{{\"PowerState\":\"Off\",{body.ToJsonString()[1..]}" }
            : Reply.Of(body);
    }

    private JsonObject Describe(Machine machine)
    {
        var system = machine.System;
        return new JsonObject
        {
            ["@odata.id"] = machine.Path,
            ["@odata.type"] = "#ComputerSystem.v1_22_2.ComputerSystem",
            ["Id"] = system.Id,
            ["Name"] = "System",
            ["SystemType"] = "Physical",
            ["Manufacturer"] = system.Manufacturer,
            ["Model"] = "3500",
            ["SKU"] = system.Sku,
            ["SerialNumber"] = system.SerialNumber,
            ["UUID"] = system.Uuid.Length > 0 ? system.Uuid : null,
            ["HostName"] = system.HostName.Length > 0 ? system.HostName : null,
            ["Status"] = new JsonObject { ["State"] = "Enabled", ["Health"] = "OK" },
            ["Boot"] = new JsonObject { ["BootSourceOverrideEnabled"] = "Disabled", ["BootSourceOverrideTarget"] = "None" },
            ["Links"] = new JsonObject
            {
                ["Chassis"] = new JsonArray(Collections.Link(machine.ChassisPath)),
                ["ManagedBy"] = new JsonArray(Collections.Link(Manager)),
            },
            ["Actions"] = Actions("#ComputerSystem.Reset", machine.Path + SystemReset, $"{machine.Path}/ResetActionInfo"),
        };
    }

    private JsonObject DescribeChassis(Machine machine) => new()
    {
        ["@odata.id"] = machine.ChassisPath,
        ["@odata.type"] = "#Chassis.v1_25_1.Chassis",
        ["Id"] = machine.System.Id,
        ["Name"] = "Chassis",
        ["ChassisType"] = "RackMount",
        ["SerialNumber"] = machine.System.SerialNumber,
        ["Status"] = new JsonObject { ["State"] = "Enabled", ["Health"] = "OK" },
        ["Links"] = new JsonObject { ["ComputerSystems"] = new JsonArray(Collections.Link(machine.Path)) },
        ["Actions"] = Actions("#Chassis.Reset", machine.ChassisPath + ChassisReset, $"{machine.Path}/ResetActionInfo"),
    };

    private JsonObject DescribeManager() => new()
    {
        ["@odata.id"] = Manager,
        ["@odata.type"] = "#Manager.v1_19_1.Manager",
        ["Id"] = "BMC",
        ["Name"] = "Manager",
        ["ManagerType"] = "BMC",
        ["PowerState"] = "On",
        ["Status"] = new JsonObject { ["State"] = "Enabled", ["Health"] = "OK" },
        ["Links"] = new JsonObject { ["ManagerForServers"] = new JsonArray([.. machines.Select(each => Collections.Link(each.Path))]) },
        ["Actions"] = new JsonObject { ["#Manager.Reset"] = new JsonObject { ["target"] = $"{Manager}/Actions/Manager.Reset" } },
    };

    private JsonObject Actions(string name, string target, string info)
    {
        if (faults.HasNoReset)
        {
            return [];
        }

        var action = new JsonObject { ["target"] = target };
        if (faults.UsesActionInfo)
        {
            action["@Redfish.ActionInfo"] = info;
        }
        else if (!faults.HidesAllowedResets)
        {
            action["ResetType@Redfish.AllowableValues"] = Allowed();
        }

        return new JsonObject { [name] = action };
    }

    private JsonObject ActionInfo(string path) => new()
    {
        ["@odata.id"] = path,
        ["@odata.type"] = "#ActionInfo.v1_4_2.ActionInfo",
        ["Id"] = "ResetActionInfo",
        ["Name"] = "Reset Action Info",
        ["Parameters"] = new JsonArray(new JsonObject
        {
            ["Name"] = "ResetType",
            ["Required"] = true,
            ["DataType"] = "String",
            ["AllowableValues"] = Allowed(),
        }),
    };

    private JsonArray Allowed() => new([.. faults.AllowedResets.Select(each => JsonValue.Create(each))]);
}
