using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Cluster.Tests.DevCluster;

/// <summary>Our Redfish simulator as a process.</summary>
public sealed class RedfishSimulatorProcess(Process started) : BmcProcess(started)
{
    private const string Ready = "ready ";

    private static readonly TimeSpan s_startLimit = TimeSpan.FromSeconds(30);

    /// <summary>Starts it and returns when it listens.</summary>
    /// <exception cref="InvalidOperationException">It did not say that it is ready; the message holds what it said.</exception>
    public static async Task<RedfishSimulatorProcess> StartAsync(
        IPEndPoint at, string user, string password, string powerCommand, string folder, bool staysOn)
    {
        string passwordFile = Path.Combine(folder, "redfish-simulator.password");
        // Not awaited: the process must start in the namespace that the caller is in.
        File.WriteAllText(passwordFile, password);
        File.SetUnixFileMode(passwordFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Process process = Process.Start(new ProcessStartInfo(
            RepositoryLayout.Program("tests/tools/Devices", "device-simulator"),
            [
                "redfish", "--address", at.Address.ToString(), "--port", at.Port.ToString(CultureInfo.InvariantCulture), "--user", user, "--password-file", passwordFile,
                "--role", "Operator", "--power-command", powerCommand, .. staysOn ? ["--stay-on"] : Array.Empty<string>(),
            ])
        {
            RedirectStandardOutput = true,
            RedirectStandardInput = true,
        })!;
        RedfishSimulatorProcess bmc = new(process);
        string? line = null;
        try
        {
            line = await process.StandardOutput.ReadLineAsync().WaitAsync(s_startLimit).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // Told below.
        }

        if (line is null || !line.StartsWith(Ready, StringComparison.Ordinal))
        {
            await bmc.DisposeAsync().ConfigureAwait(false);
            throw new InvalidOperationException($"the Redfish simulator did not start at {at}: it said '{line}'");
        }

        bmc.Fingerprint = line[Ready.Length..];
        return bmc;
    }
}
