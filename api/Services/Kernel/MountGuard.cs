using System.Collections.Concurrent;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Supervision;

/// <summary>
/// Keeps the agent Filesystem to its resource's own mount. The agent takes any mount on its folder for that. Its stop kills all
/// users of the file system, also through other mounts, and unmounts each disk whose name contains its own disk's. So the
/// supervisor unmounts, and the agent gets a stop only when nothing is left on the folder.
/// </summary>
/// <param name="programs">Finds devices.</param>
/// <param name="folder">For the records of <see cref="MountOwner"/>.</param>
internal sealed class MountGuard(ResourcePrograms programs, string folder)
{
    /// <summary>What the agent allows with <c>fast_stop</c>, half of it after SIGTERM.</summary>
    private static readonly TimeSpan s_fastStop = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan s_moment = TimeSpan.FromSeconds(3);

    // What each resource's folder led to when that was its own mount. While it is the same, a check reads no mount table.
    private readonly ConcurrentDictionary<string, string> _marks = new();

    // The agent would report success for the second of two services that mount one folder at once.
    private readonly ConcurrentDictionary<string, bool> _starting = new();

    /// <summary>Calls the resource's program, unless that would act on what is not the resource's.</summary>
    public async Task<ResourceResult> RunAsync(ResourceOrder order, KernelCheck kernel, Func<Task<ResourceResult>> call)
    {
        if (!KernelCheck.IsMount(order.Resource)
            || order.Resource.Parameters?.GetValueOrDefault("directory")?.TrimEnd('/') is not { Length: > 0 } directory)
        {
            return await call().ConfigureAwait(false);
        }

        string name = $"{order.Service}.{order.Resource.Name}";
        var owner = new MountOwner(order, Path.Combine(folder, $"{name}.mount"), programs);
        if (order.Action != ResourceAction.Start)
        {
            return await AnswerAsync(order, name, owner, kernel).ConfigureAwait(false) ?? await call().ConfigureAwait(false);
        }

        if (!_starting.TryAdd(directory, true))
        {
            return new ResourceResult(ResourceOutcome.Failed, "another service is mounting its folder", WasCalled: false);
        }

        try
        {
            if (await AnswerAsync(order, name, owner, kernel).ConfigureAwait(false) is { } refusal)
            {
                return refusal;
            }

            owner.Forget();
            ResourceResult result = await call().ConfigureAwait(false);
            await AnswerAsync(order with { Action = ResourceAction.Probe }, name, owner, kernel).ConfigureAwait(false);
            return result;
        }
        finally
        {
            _starting.TryRemove(directory, out _);
        }
    }

    /// <returns>Null if the agent is to answer.</returns>
    private async Task<ResourceResult?> AnswerAsync(ResourceOrder order, string name, MountOwner owner, KernelCheck kernel)
    {
        bool isStop = order.Action == ResourceAction.Stop;
        ResourceResult? answer = null;
        TimeSpan time = (isStop ? ResourcePrograms.TimeoutOf(order) : s_fastStop) + s_moment;
        string? problem = await kernel.RunAsync(order, time, () =>
        {
            answer = Answer(order, name, owner, kernel);
            return null;
        }).ConfigureAwait(false);

        // Left to itself, the agent errs towards "running", and a check or probe changes nothing. A stop that has only failed is
        // repeated while it has time left.
        return problem is null ? answer
            : isStop ? new ResourceResult(ResourceOutcome.Failed, problem)
            : order.Action == ResourceAction.Start ? new ResourceResult(ResourceOutcome.Failed, problem, WasCalled: false)
            : null;
    }

    private ResourceResult? Answer(ResourceOrder order, string name, MountOwner owner, KernelCheck kernel)
    {
        bool isStop = order.Action == ResourceAction.Stop;
        string? mark = isStop ? null : MountedDevice.MarkOf(owner.Directory);
        if (order.Action == ResourceAction.Check && mark is not null && mark == _marks.GetValueOrDefault(name))
        {
            return null;
        }

        // A stop may go on under a cover, because that is unmounted like anything else on the resource's mount.
        _marks.TryRemove(name, out _);
        var cover = new MountCover(order.Service);
        if (cover.RemoveAll() is { } covered && !isStop)
        {
            return new ResourceResult(ResourceOutcome.Failed, Words.Safe(covered), WasCalled: false)
            {
                Leftover = order.Action == ResourceAction.Probe ? Words.Safe(covered) : null,
            };
        }

        if (isStop && Unmount(order, new BusyMount(owner, order.Resource.Parameters!, cover), kernel) is { } busy)
        {
            return new ResourceResult(ResourceOutcome.TimedOut, busy);
        }

        MountEntry[] table = MountEntry.ReadOwn();
        if (owner.Find(table) is not null)
        {
            _marks[name] = mark ?? "";
            return isStop ? new ResourceResult(ResourceOutcome.Failed, "it was mounted again during its stop") : null;
        }

        ResourceOutcome outcome = isStop ? ResourceOutcome.Success
            : order.Action == ResourceAction.Start ? ResourceOutcome.Failed
            : ResourceOutcome.NotRunning;
        return Array.FindLast(table, mount => mount.Point == owner.Directory) is { } other
            ? new ResourceResult(outcome, Words.Safe($"another file system, {other.Source}, is mounted at {other.Point}"))
            : null;
    }

    /// <returns>Null, or why the mount remains.</returns>
    private static string? Unmount(ResourceOrder order, BusyMount mount, KernelCheck kernel)
    {
        TimeSpan time = ResourcePrograms.TimeoutOf(order);
        bool isFast = MountFootprint.IsTrue(order.Resource.Parameters!.GetValueOrDefault("fast_stop")) && time > s_fastStop;

        // The try that uses up the time may be the one that succeeds.
        return kernel.Await(order, mount, time, isFast ? s_fastStop / 2 : time / 2) is { } text && mount.Find(0) is not null
            ? text
            : null;
    }
}
