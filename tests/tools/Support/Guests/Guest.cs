using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>One emulated machine of a <see cref="GuestCluster"/>, across its boots.</summary>
public sealed class Guest
{
    private readonly string _startUp;
    private volatile GuestBoot? _boot;
    private volatile string? _failure;
    private int _boots;

    internal Guest(NodeDefinition node, string kernel, string startUp) => (Node, Kernel, _startUp) = (node, kernel, startUp);

    /// <summary>How long a command or a boot may take, unless the caller names a limit.</summary>
    public static TimeSpan DefaultLimit => GuestLimits.Step;

    /// <summary>Its node. The folder holds the console's and the services' logs, and is <c>/host/NAME</c> in the guest.</summary>
    public NodeDefinition Node { get; }

    /// <summary>Its node name and host name.</summary>
    public string Name => Node.Name;

    /// <summary>The kernel series that it boots.</summary>
    public string Kernel { get; }

    /// <summary>Its address among the guests.</summary>
    public string Address => Node.Hosts[0];

    /// <summary>Its BMC, as guests reach it.</summary>
    public IPEndPoint Bmc { get; internal set; } = new(IPAddress.None, 0);

    /// <summary>The switch of its QEMU process.</summary>
    public PowerSwitch Power => Node.Power;

    /// <summary>The number of its boots that have come up.</summary>
    public int Boots => Volatile.Read(ref _boots);

    /// <summary>Whether a boot has come up and still has power; it may hang.</summary>
    public bool IsUp => _boot is { IsOver: false };

    private GuestBoot Current =>
        _boot is { IsOver: false } boot ? boot : throw new InvalidOperationException($"{Name} is off or still booting");

    /// <summary>Waits until boot number <paramref name="boot"/>, counted from 1, or a later one takes commands.</summary>
    /// <exception cref="InvalidOperationException">The boot failed.</exception>
    /// <exception cref="TimeoutException">It took longer than <see cref="DefaultLimit"/>.</exception>
    public async Task WaitForBootAsync(int boot, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        while (Boots < boot || !IsUp)
        {
            if (_failure is { } failure)
            {
                throw new InvalidOperationException($"{Name} did not boot: {failure}\n{Logs()}");
            }

            if (Stopwatch.GetElapsedTime(start) > DefaultLimit)
            {
                throw new TimeoutException($"{Name} did not boot within {DefaultLimit.TotalSeconds} s\n{Logs()}");
            }

            await Task.Delay(50, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Starts a script as root under <c>bash -e -o pipefail</c>, beside any others.</summary>
    /// <exception cref="InvalidOperationException">The guest is off.</exception>
    public GuestJob Start(string script) => Current.Start(script);

    /// <summary>Runs a script to its end, and returns its standard output.</summary>
    /// <exception cref="InvalidOperationException">It failed, or the guest is or went off.</exception>
    /// <exception cref="TimeoutException">The limit passed; the script goes on.</exception>
    public Task<string> RunAsync(string script, CancellationToken cancellation, TimeSpan? limit = null) =>
        Start(script).SucceedAsync(limit ?? DefaultLimit, cancellation);

    /// <summary>Runs a script to its end, whatever its exit code.</summary>
    /// <exception cref="InvalidOperationException">The guest is or went off.</exception>
    /// <exception cref="TimeoutException">The limit passed; the script goes on.</exception>
    public Task<ProcessResult> TryRunAsync(string script, CancellationToken cancellation, TimeSpan? limit = null) =>
        Start(script).WaitAsync(limit ?? DefaultLimit, cancellation);

    /// <summary>Sets its wall clock to the host's, as each boot does, so that guests' times can be compared.</summary>
    public Task SetClockAsync(CancellationToken cancellation) => Current.SetClockAsync(cancellation);

    /// <summary>The ends of its console's and its services' logs.</summary>
    public string Logs() => string.Join(
        '\n',
        Directory.GetFiles(Node.Folder, "*.log").Order(StringComparer.Ordinal).Select(log =>
            $"--- {Name}/{Path.GetFileName(log)}\n{string.Join('\n', File.ReadLines(log).TakeLast(40))}"));

    /// <summary>Brings up the boot that has connected to the serial port's socket.</summary>
    internal async Task BringUpAsync(Socket port)
    {
        GuestBoot boot = new(Node, port);
        try
        {
            if (await boot.Booted.ConfigureAwait(false))
            {
                await boot.SetClockAsync(CancellationToken.None).ConfigureAwait(false);
                await boot.Start(_startUp).SucceedAsync(DefaultLimit, CancellationToken.None).ConfigureAwait(false);
                _boot = boot;
                Interlocked.Increment(ref _boots);
            }
        }
        catch (Exception error) when (error is InvalidOperationException or TimeoutException or IOException)
        {
            _failure = boot.IsOver ? null : error.Message;
        }

        // A later boot may be fenced at any moment, but the first has no such excuse.
        if (Boots == 0 && boot.IsOver)
        {
            _failure = "QEMU or the kernel exited";
        }
    }
}
