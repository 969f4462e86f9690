using Cluster.Tests.Support;
using Cluster.Tests.Support.Kubernetes;

namespace Cluster.Chart.Tests;

/// <summary>A real API server as a fixture. There are no controllers and no kubelet, so no pod ever runs.</summary>
public sealed class ControlPlane : KubeServer, IAsyncLifetime
{
    public static void SkipWithout() => Assert.SkipUnless(Programs.Installed([.. Needs]), Programs.Missing([.. Needs]));

    public async ValueTask InitializeAsync()
    {
        if (Programs.Installed([.. Needs]))
        {
            await StartAsync();
        }
    }
}
