using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Cluster.Tests.DevCluster;

/// <summary>Our own BMC simulator as a process, for machines without <c>ipmi_sim</c>.</summary>
public sealed class BmcSimulatorProcess(Process started) : BmcProcess(started)
{
    private static readonly TimeSpan s_startLimit = TimeSpan.FromSeconds(60);

    /// <summary>Starts it and returns when it listens.</summary>
    /// <exception cref="InvalidOperationException">It did not say that it is ready; the message holds what it said.</exception>
    public static async Task<BmcSimulatorProcess> StartAsync(
        IPEndPoint at, string user, string password, string powerCommand, string folder, BmcTrouble trouble, Guid? system = null)
    {
        string passwordFile = Path.Combine(folder, "bmc-simulator.password");
        // Not awaited: the process must start in the namespace that the caller is in.
        File.WriteAllText(passwordFile, password);
        File.SetUnixFileMode(passwordFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Process process = Process.Start(new ProcessStartInfo(
            ProgramPaths.Clusterctl,
            [
                "demo", "bmc", "--", "--address", at.Address.ToString(), "--port", at.Port.ToString(CultureInfo.InvariantCulture), "--user", user, "--password-file", passwordFile,
                "--power-command", powerCommand, .. trouble switch
                {
                    BmcTrouble.StaysOn => ["--stay-on"],
                    BmcTrouble.Slow => ["--delay-ms", "150"],
                    BmcTrouble.Sluggish => ["--off-takes-ms", "12000", "--restart-ms", "3000", "--refuse-ms", "5000"],
                    _ => Array.Empty<string>(),
                },
                .. system is { } known ? ["--guid", known.ToString()] : Array.Empty<string>(),
            ])
        {
            RedirectStandardOutput = true,
            RedirectStandardInput = true,
        })!;
        BmcSimulatorProcess bmc = new(process);
        string? line = null;
        try
        {
            line = await process.StandardOutput.ReadLineAsync().WaitAsync(s_startLimit).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // Told below.
        }

        if (line != "ready")
        {
            await bmc.DisposeAsync().ConfigureAwait(false);
            throw new InvalidOperationException($"the BMC simulator did not start at {at}: it printed '{line}'");
        }

        return bmc;
    }
}
