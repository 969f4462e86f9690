using System.Net;
using System.Net.Sockets;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Setup;

/// <summary>A node's systemd units.</summary>
internal sealed class Services(string systemctl)
{
    public const string KernelUnit = "cluster-dlmd";

    /// <summary>Longer than the units' own start timeouts.</summary>
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(4);

    /// <summary>Shorter than the unit's RestartSec, so that a lockd that exited is still seen as inactive.</summary>
    private static readonly TimeSpan s_lockdSettles = TimeSpan.FromSeconds(1);

    /// <summary>Null unless systemd runs this machine, by the test of sd_booted(3).</summary>
    public static Services? Find(CliConsole console) =>
        Directory.Exists("/run/systemd/system") && ProgramRun.Find("systemctl", console) is { } program
            ? new Services(program)
            : null;

    public static string[] UnitsOf(Share share)
    {
        string[] units = share.Files.ContainsKey(Share.LockdOptions) ? ["clusterd", "lockd"] : ["clusterd"];
        return share.Joining?.KernelDropIns is null ? units : [.. units, KernelUnit];
    }

    /// <summary>Catches a machine that lacks a device which its share has taken over from a member.</summary>
    /// <exception cref="CliException">It lacks one.</exception>
    public static void RequireDevices(Share share)
    {
        if (share.Joining is { Watchdog: { } watchdog } joining
            && (joining.LoadsDriver ? joining.Disks : joining.Disks.Prepend(watchdog))
                .FirstOrDefault(device => !Path.Exists(device)) is { } missing)
        {
            throw new CliException(
                ExitCode.Refused,
                $"{share.Node} needs {missing}, which this machine does not have. Nothing was changed. "
                + (missing == watchdog ? "Load its driver now and through /etc/modules-load.d" : "Attach the shared disk")
                + ", or repeat 'clusterctl share' with another --watchdog, or with --watchdog none.");
        }
    }

    /// <summary>Catches a share that was sent to the wrong machine. A host name is left to the daemon.</summary>
    /// <exception cref="CliException">This machine does not have the node's first address.</exception>
    public static void RequireAddress(Share share)
    {
        try
        {
            if (IPAddress.TryParse(share.Host, out IPAddress? address))
            {
                using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
                socket.Bind(new IPEndPoint(address, 0));
            }
        }
        catch (SocketException)
        {
            throw new CliException(
                ExitCode.Refused,
                $"This share is for {share.Node} at {share.Host}, but this machine does not have that address. "
                + "Nothing was changed. Install it on the right machine, or add --no-start if the address comes later.");
        }
    }

    /// <summary>Enables and starts the units. One that runs is not restarted, since that would take the node's locks.</summary>
    /// <exception cref="CliException">A unit did not start.</exception>
    public async Task StartAsync(Share share, CancellationToken cancellation)
    {
        foreach (string unit in UnitsOf(share))
        {
            Task<ProgramRun> Run(params string[] command) => ProgramRun.RunAsync(
                systemctl, ["--no-ask-password", .. command, $"{unit}.service"], "", s_deadline, cancellation);

            ProgramRun started = await Run("enable", "--now").ConfigureAwait(false);
            if (started.Code == 0 && unit == "lockd")
            {
                // systemd counts lockd as started once it is executed, before it has read its options or bound its port.
                await Task.Delay(s_lockdSettles, cancellation).ConfigureAwait(false);
                started = await Run("is-active", "--quiet").ConfigureAwait(false);
            }

            if (started.Code != 0)
            {
                throw new CliException(
                    ExitCode.Refused,
                    $"{started.Error.Trim()}\nThe files of {share.Node} are installed, but {unit} did not start. "
                    + $"See 'journalctl -u {unit}', fix the cause, and run the command again.");
            }
        }
    }
}
