using System.ComponentModel;
using Cluster.Fencing.PoisonPill;
using Cluster.Linux;

namespace Cluster.Api.Server.Fencing;

/// <summary>What decides whether a watchdog is safe from other programs.</summary>
internal sealed record HostFacts
{
    /// <summary>Set to 1, it asserts that another supervisor runs <c>clusterd --after-exit</c> after every exit.</summary>
    public const string AfterExitVariable = "CLUSTER_AFTER_EXIT";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    public required int Process { get; init; }

    public required bool MayReset { get; init; }

    /// <summary>See <see cref="AfterExitVariable"/>.</summary>
    public required bool IsSupervised { get; init; }

    public required bool HasSystemd { get; init; }

    /// <summary>The output of <c>systemctl show</c> for the manager; null if it has not answered.</summary>
    public required string? Manager { get; init; }

    /// <summary>The same for the service that this process belongs to; empty if there is none.</summary>
    public required string? Service { get; init; }

    /// <summary>Asks systemd, not its files: the kernel's command line and D-Bus change its settings too.</summary>
    public static async Task<HostFacts> ReadAsync(CancellationToken cancellation)
    {
        // As sd_booted(3).
        bool hasSystemd = Directory.Exists("/run/systemd/system");
        string? unit = hasSystemd
            ? ServiceOf(await File.ReadAllTextAsync("/proc/self/cgroup", cancellation).ConfigureAwait(false))
            : null;
        return new HostFacts
        {
            Process = Environment.ProcessId,
            MayReset = KernelSelfStopper.IsPermitted,
            IsSupervised = Environment.GetEnvironmentVariable(AfterExitVariable) == "1",
            HasSystemd = hasSystemd,
            Manager = hasSystemd ? await ShowAsync(ExposureRule.ManagerProperties).ConfigureAwait(false) : "",
            Service = unit is null ? "" : await ShowAsync(ExposureRule.ServiceProperties, "--", unit).ConfigureAwait(false),
        };

        Task<string?> ShowAsync(string properties, params string[] of) =>
            OutputOfAsync("systemctl", ["show", $"--property={properties}", .. of], cancellation);
    }

    /// <summary>The innermost service in a process's control groups; null for none.</summary>
    internal static string? ServiceOf(string groups) => groups.Split('\n')
        .Where(line => line.StartsWith("0::", StringComparison.Ordinal)
            || line.Contains(":name=systemd:", StringComparison.Ordinal))
        .SelectMany(line => line.Split('/'))
        .LastOrDefault(name => name.EndsWith(".service", StringComparison.Ordinal));

    /// <returns>Null if the program fails, or does not end in time.</returns>
    internal static async Task<string?> OutputOfAsync(string program, string[] arguments, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return await ChildProcess.RunAsync(new(program, arguments), "", s_timeout, killTree: false, cancellation)
                .ConfigureAwait(false) is (0, string output, _) ? output : null;
        }
        catch (Exception error) when (error is OperationCanceledException or Win32Exception)
        {
            return null;
        }
    }
}
