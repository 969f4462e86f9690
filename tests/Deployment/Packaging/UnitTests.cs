using System.Runtime.CompilerServices;

namespace Cluster.Packaging.Tests;

/// <summary>What the units say to systemd.</summary>
public sealed class UnitTests
{
    /// <summary>systemd.unit(5): a start that fails is passed on to who requires the unit in any way, and nobody tries those again.</summary>
    [Fact]
    public void The_lock_server_survives_a_daemon_whose_first_start_fails_and_is_stopped_before_it()
    {
        string[] unit = File.ReadAllLines(UnitFile("lockd"));

        Assert.DoesNotContain(unit, line => line.Split('=')[0] is "Requires" or "Requisite" or "BindsTo");
        Assert.Contains("PartOf=clusterd.service", unit);
        Assert.Contains("After=clusterd.service", unit);
        Assert.Contains("Restart=on-failure", unit);
        Assert.Contains("StartLimitIntervalSec=0", unit);
    }

    private static string UnitFile(string name, [CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, $"../../../packaging/systemd/{name}.service"));
}
