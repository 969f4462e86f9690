using System.Text.Json;
using Cluster.Fencing.Redfish.Model;

namespace Cluster.Fencing.Redfish.Session;

/// <summary>Where things are at a service (DSP0266, 6.3 and 13.3). A link that is missing is where every service has it.</summary>
internal sealed record ServiceRoot(string Systems, string Sessions, string AccountService, bool HasSessions)
{
    public const string Path = "/redfish/v1/";

    private static readonly ServiceRoot s_usual = new($"{Path}Systems", $"{Path}SessionService/Sessions", $"{Path}AccountService", HasSessions: true);

    /// <param name="body">The service root; null where it is shown to nobody who is not logged in, against the specification.</param>
    public static ServiceRoot From(JsonElement? body)
    {
        static string Or(string link, string usual) => link.Length > 0 ? link : usual;
        return new ServiceRoot(
            Or(Fields.Link(body, "Systems"), s_usual.Systems),
            Or(Fields.Link(Fields.Of(body, "Links"), "Sessions"), s_usual.Sessions),
            Or(Fields.Link(body, "AccountService"), s_usual.AccountService),
            body is null || Fields.Link(Fields.Of(body, "Links"), "Sessions").Length > 0 || Fields.Link(body, "SessionService").Length > 0);
    }

    /// <summary>Whether a document is a Redfish service root at all.</summary>
    public static bool Is(JsonElement body) =>
        Fields.Text(body, "RedfishVersion").Length > 0
        || Fields.Text(body, "@odata.type").StartsWith("#ServiceRoot.", StringComparison.OrdinalIgnoreCase)
        || Fields.Link(body, "Systems").Length > 0;
}
