using Cluster.Fencing.Redfish.Http;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>What one action works with: from its first request to its farewell.</summary>
internal sealed record RedfishBmc(
    RedfishHttp Http, RedfishLogin Login, RedfishConnection Connection, SecretShield Shield, SystemFinder Finder, Deadline Deadline)
{
    public static RedfishBmc Open(
        RedfishOptions options, string password, LoginPurpose purpose, LoginGuard guard, Deadline deadline, CancellationToken cancellation)
    {
        var shield = new SecretShield(options.User, password);
        var http = new RedfishHttp(options);
        var login = new RedfishLogin(options, password, purpose, guard, shield, http);
        var connection = new RedfishConnection(options, login, shield, http, deadline, cancellation);
        return new RedfishBmc(http, login, connection, shield, new SystemFinder(options, connection), deadline);
    }

    /// <summary>Ends the session and lets the connections go. Never fails.</summary>
    public async Task FarewellAsync()
    {
        using (Http)
        {
            await Login.FarewellAsync().ConfigureAwait(false);
        }
    }
}
