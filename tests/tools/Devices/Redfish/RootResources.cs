using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>What is shown to everybody, and the registries.</summary>
internal static class RootResources
{
    public const string Root = "/redfish/v1";
    public const string SessionService = $"{Root}/SessionService";
    public const string Sessions = $"{SessionService}/Sessions";

    private const string Registries = $"{Root}/Registries";
    private const string BaseFile = $"{Registries}/Base";
    private const string BaseRegistry = $"{BaseFile}/{ErrorBodies.Registry}.0.json";

    public static bool IsOpen(string path) => path is "/redfish" or Root or $"{Root}/odata" or $"{Root}/$metadata";

    public static Reply? Get(string path, bool sessions) => path switch
    {
        "/redfish" => Reply.Of(new JsonObject { ["v1"] = $"{Root}/" }),
        Root => Reply.Of(Describe(sessions)),
        $"{Root}/odata" => Reply.Of(OData()),
        $"{Root}/$metadata" => new Reply(200)
        {
            ContentType = "application/xml",
            Text = """<?xml version="1.0" encoding="UTF-8"?><edmx:Edmx xmlns:edmx="http://docs.oasis-open.org/odata/ns/edmx" Version="4.0"><edmx:DataServices/></edmx:Edmx>""",
        },
        SessionService when sessions => Reply.Of(new JsonObject
        {
            ["@odata.id"] = SessionService,
            ["@odata.type"] = "#SessionService.v1_1_9.SessionService",
            ["Id"] = "SessionService",
            ["Name"] = "Session Service",
            ["ServiceEnabled"] = true,
            ["SessionTimeout"] = 1800,
            ["Sessions"] = Collections.Link(Sessions),
        }),
        Registries => Reply.Of(Collections.Of(path, "#MessageRegistryFileCollection.MessageRegistryFileCollection", "Registries", [BaseFile])),
        BaseFile => Reply.Of(new JsonObject
        {
            ["@odata.id"] = path,
            ["@odata.type"] = "#MessageRegistryFile.v1_1_5.MessageRegistryFile",
            ["Id"] = "Base",
            ["Name"] = "Base Message Registry File",
            ["Registry"] = ErrorBodies.Registry,
            ["Languages"] = new JsonArray("en"),
            ["Location"] = new JsonArray(new JsonObject { ["Language"] = "en", ["Uri"] = BaseRegistry }),
        }),
        BaseRegistry => Reply.Of(Registry()),
        _ => null,
    };

    private static JsonObject Describe(bool sessions)
    {
        var root = new JsonObject
        {
            ["@odata.id"] = $"{Root}/",
            ["@odata.type"] = "#ServiceRoot.v1_17_0.ServiceRoot",
            ["Id"] = "RootService",
            ["Name"] = "Root Service",
            ["RedfishVersion"] = "1.20.0",
            ["UUID"] = "92384634-2938-2342-8820-489239905423",
            ["Systems"] = Collections.Link(MachineResources.Systems),
            ["Chassis"] = Collections.Link(MachineResources.Chassis),
            ["Managers"] = Collections.Link(MachineResources.Managers),
            ["Tasks"] = Collections.Link(TaskTable.Path),
            ["AccountService"] = Collections.Link(AccountResources.Path),
            ["Registries"] = Collections.Link(Registries),
        };
        if (sessions)
        {
            root["SessionService"] = Collections.Link(SessionService);
            root["Links"] = new JsonObject { ["Sessions"] = Collections.Link(Sessions) };
        }

        return root;
    }

    private static JsonObject OData() => new()
    {
        ["@odata.context"] = $"{Root}/$metadata",
        ["value"] = new JsonArray([.. new[] { "Systems", "Chassis", "Managers" }.Select(each => new JsonObject
        {
            ["name"] = each,
            ["kind"] = "Singleton",
            ["url"] = $"{Root}/{each}",
        })]),
    };

    private static JsonObject Registry()
    {
        var messages = new JsonObject();
        foreach (var (key, (text, severity, resolution)) in ErrorBodies.Messages)
        {
            messages[key] = new JsonObject
            {
                ["Description"] = text,
                ["Message"] = text,
                ["MessageSeverity"] = severity,
                ["NumberOfArgs"] = text.Count(each => each == '%'),
                ["Resolution"] = resolution,
            };
        }

        return new JsonObject
        {
            ["@odata.type"] = "#MessageRegistry.v1_6_3.MessageRegistry",
            ["Id"] = $"{ErrorBodies.Registry}.0",
            ["Name"] = "Base Message Registry",
            ["Language"] = "en",
            ["RegistryPrefix"] = "Base",
            ["RegistryVersion"] = "1.18.0",
            ["OwningEntity"] = "DMTF",
            ["Messages"] = messages,
        };
    }
}
