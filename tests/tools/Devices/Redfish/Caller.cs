namespace Cluster.Tests.RedfishSimulator;

/// <summary>Who asks.</summary>
/// <param name="User">The account.</param>
/// <param name="Session">Its session; null with basic authentication.</param>
internal sealed record Caller(RedfishUser User, RedfishSession? Session)
{
    public bool Has(string privilege) => AccountResources.Privileges(User.Role).Contains(privilege, StringComparer.Ordinal);
}
