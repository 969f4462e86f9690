using System.Collections.Concurrent;
using System.ComponentModel;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>Compares a report of "stopped" with the kernel, and completes a stop that has left something behind.</summary>
internal sealed class KernelCheck(ResourcePrograms programs, TextWriter log)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    /// <summary>A scan by udev or LVM may claim a device for a moment.</summary>
    private static readonly TimeSpan s_moment = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, Task<string?>> _searches = new();

    public static bool IsMount(ResourceSpec resource) => ServiceRules.SplitAgent(resource.Agent ?? "")?.Type == "Filesystem";

    /// <summary>The resource that mounts the file system with this file; null if none does.</summary>
    public static ResourceSpec? DiskOf(string file, IEnumerable<ResourceSpec> resources) => resources.LastOrDefault(each =>
        IsMount(each)
        && each.Parameters?.GetValueOrDefault("directory") is { Length: > 1 } folder
        && file.StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal));

    /// <summary>Whether a command is on an earlier resource's disk, which nothing on this machine uses.</summary>
    public async Task<bool> IsOnReleasedDiskAsync(ResourceOrder order, string program) =>
        DiskOf(program, order.Earlier) is { } disk
        && FootprintOf(disk, order.IsForeign) is not null
        && await FindAsync(order with { Resource = disk, Earlier = [] }).ConfigureAwait(false) is null;

    /// <summary>Whether a file system's disk is absent, and no earlier resource could attach or activate it.</summary>
    public bool LacksDisk(ResourceOrder order) =>
        IsMount(order.Resource) && !order.IsForeign
        && order.Resource.Parameters?.GetValueOrDefault("device") is { } name
        && order.Earlier.All(each =>
            IsMount(each) || SharedResources.AddressOf(each) is not null || DrbdResources.MayOwn(each, name))
        && MountedDevice.IsAbsent(name, programs);

    /// <summary>What is left of a resource; null if nothing is, or if the kernel knows nothing of its kind.</summary>
    public Task<string?> FindAsync(ResourceOrder order) => RunAsync(order, s_moment, removes: false);

    /// <summary>Removes what it may, in the time that the stop has left. The probe that follows judges the result.</summary>
    public Task ClearAsync(ResourceOrder order, TimeSpan left) =>
        RunAsync(order, left > s_moment ? left : s_moment, removes: true);

    /// <summary>Keeps the kernel from removing more than the stop does.</summary>
    public static void PrepareStop(ResourceSpec resource)
    {
        if (SharedResources.AddressOf(resource) is not null)
        {
            AddressFootprint.Of(resource.Parameters!)?.SpareNeighbours();
        }
    }

    /// <summary>Runs what may block on a thread of its own, and waits this long for it.</summary>
    /// <returns>Its result, or why there is none.</returns>
    public async Task<string?> RunAsync(ResourceOrder order, TimeSpan time, Func<string?> work)
    {
        try
        {
            // A search that hangs must not pile up threads, or remove anything after the next start.
            if (_searches.TryGetValue(order.Service, out Task<string?>? former))
            {
                await former.WaitAsync(s_moment).ConfigureAwait(false);
            }

            Task<string?> search = _searches[order.Service] = Task.Factory.StartNew(
                () => Attempt(work),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            return await search.WaitAsync(time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return "the kernel does not answer whether it is stopped; check this node's storage";
        }
    }

    private Task<string?> RunAsync(ResourceOrder order, TimeSpan time, bool removes) =>
        RunAsync(order, time + s_answerTimeout, () => Search(order, time, removes));

    private static string? Attempt(Func<string?> work)
    {
        try
        {
            return work();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            return Words.Safe($"can't check whether it is stopped: {error.Message}");
        }
    }

    private string? Search(ResourceOrder order, TimeSpan time, bool removes)
    {
        // Of two resources on one device, such as subvolumes, the first stops last and is checked for both.
        return FootprintOf(order.Resource, order.IsForeign) is { } footprint
            && order.Earlier.All(earlier => earlier.Agent != order.Resource.Agent
                || FootprintOf(earlier, order.IsForeign)?.Identity != footprint.Identity)
            ? Await(order, footprint, time, removes ? time / 2 : null)
            : null;
    }

    /// <summary>Waits for a footprint to go. It sends SIGTERM until <paramref name="killAfter"/>, and nothing without.</summary>
    /// <returns>Null, or what remains.</returns>
    public string? Await(ResourceOrder order, IFootprint footprint, TimeSpan time, TimeSpan? killAfter)
    {
        MonotonicTime start = BootTime.Now;
        MonotonicTime endingAt = start;
        string? logged = null;
        while (footprint.Find(killAfter is null ? 0 : BootTime.Now - start < killAfter ? Libc.SIGTERM : Libc.SIGKILL)
            is { } leftover)
        {
            if (leftover.Text != logged)
            {
                logged = leftover.Text;
                log.WriteLine(Words.Safe($"{order.Service}.{order.Resource.Name}: {logged}"));
            }

            endingAt = leftover.IsEnding ? BootTime.Now : endingAt;
            if (BootTime.Now - start > time || BootTime.Now - endingAt > s_moment)
            {
                return Words.Safe(leftover.Text);
            }

            Thread.Sleep(s_poll);
        }

        return null;
    }

    private IFootprint? FootprintOf(ResourceSpec resource, bool isForeign)
    {
        IReadOnlyDictionary<string, string> parameters = resource.Parameters ?? new Dictionary<string, string>();
        return ServiceRules.SplitAgent(resource.Agent ?? "")?.Type switch
        {
            "Filesystem" => MountFootprint.Of(parameters, isForeign, programs),
            "IPaddr" or "IPaddr2" or "IPv6addr" => AddressFootprint.Of(parameters),
            _ => resource.Unit is { } unit && !isForeign ? new UnitFootprint(unit, programs) : null,
        };
    }
}
