using System.Globalization;
using Cluster.Fencing.Watchdog;

namespace Cluster.Fencing.PoisonPill;

/// <summary>
/// Leaves a target a poison pill on a majority of its devices, waits until it must have stopped, and looks whether the pill stood there all the time. The argument stands in
/// <see cref="PillTime"/> and <see cref="PillWatcher"/>. Safe for concurrent calls for different targets.
/// </summary>
internal sealed class PoisonPillAgent(PillOptions options, string cluster, string sender, Func<string, IBlockDevice> open, TimeProvider time) : IFenceAgent
{
    private static readonly TimeSpan s_lookPatience = TimeSpan.FromSeconds(2);
    private readonly PillSender _sender = new(cluster, sender, open);

    private int Majority => (options.Devices.Count / 2) + 1;

    /// <inheritdoc />
    public async Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => request.Action switch
    {
        FenceAction.Off => await OffAsync(request, cancellation).ConfigureAwait(false),
        FenceAction.On => options.Action == PillAction.Reset
            ? FenceResult.Done(PowerState.Unknown, $"The pill makes {request.Target} reboot by itself; there is nothing to switch on.")
            : FenceResult.Failed(FenceFailure.Configuration, $"A pill can't switch {request.Target} on again. Set action to reset, or switch it on by hand."),
        FenceAction.Monitor => Of(await ProbeAsync(new ProbeRequest(request.Target, request.Deadline), cancellation).ConfigureAwait(false)),
        _ => FenceResult.Failed(FenceFailure.Configuration, $"The power state of {request.Target} can't be read from poison-pill devices. Use a power device."),
    };

    /// <inheritdoc />
    public async Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation)
    {
        var looks = options.Devices.Select(path => Task.Factory.StartNew(
            () => Look(path, request), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)).ToList();
        await Task.WhenAny(Task.WhenAll(looks), Task.Delay(request.Deadline, time, cancellation)).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        var seen = looks.Where(look => look.IsCompletedSuccessfully).Select(look => look.Result).ToList();
        var good = seen.Count(look => look.Failure == FenceFailure.None);
        if (good >= Majority)
        {
            return Probe(ProbeVerdict.Good, FenceFailure.None, string.Create(CultureInfo.InvariantCulture, $"{request.Target} watches for pills on {good} of {options.Devices.Count} devices."));
        }

        var bad = seen.Find(look => look.Failure != FenceFailure.None);
        return bad.Failure == FenceFailure.None
            ? Probe(ProbeVerdict.Bad, FenceFailure.TimedOut, $"Too few of the devices answered within {request.Deadline.TotalSeconds:0.###} s.")
            : Probe(bad.Failure == FenceFailure.Unreachable ? ProbeVerdict.Bad : ProbeVerdict.Good, bad.Failure, Told(seen.Select(look => look.Trouble)));
    }

    /// <inheritdoc />
    public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) =>
        ListMajorityAsync().WaitAsync(deadline, time, cancellation);

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string Told(IEnumerable<string> troubles) => string.Join("; ", troubles.Where(trouble => trouble.Length > 0).Distinct(StringComparer.Ordinal)) + ".";

    private static FenceProbe Probe(ProbeVerdict reach, FenceFailure failure, string detail) =>
        new(reach, ProbeVerdict.Unknown, ProbeVerdict.Unknown, ProbeVerdict.Unknown, PowerState.Unknown, "", failure, detail);

    private static FenceResult Of(FenceProbe probe) =>
        probe.IsSound ? FenceResult.Done(PowerState.Unknown, probe.Detail) : FenceResult.Failed(probe.Failure, probe.Detail);

    /// <summary>A node that can be fenced is registered on a majority of the devices, so any majority names it.</summary>
    private async Task<FenceTargetList> ListMajorityAsync()
    {
        var reads = options.Devices.Select(path => Task.Factory.StartNew(
            () => ListOf(path), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        var lists = new List<FenceTargetList>();
        await foreach (var read in Task.WhenEach(reads).ConfigureAwait(false))
        {
            lists.Add(await read.ConfigureAwait(false));
            if (lists.Count(list => list.Failure == FenceFailure.None) >= Majority)
            {
                var targets = lists.SelectMany(list => list.Targets).DistinctBy(target => target.Plug);
                return new FenceTargetList([.. targets], FenceFailure.None, "");
            }
        }

        return lists.First(list => list.Failure != FenceFailure.None);
    }

    private FenceTargetList ListOf(string path)
    {
        try
        {
            using var device = PillDevice.Open(open(path), cluster);
            return new FenceTargetList(
                [.. device.ReadOwners().Where(owner => owner.Name.Length > 0).Select(owner => new FenceTarget(owner.Name, "", PowerState.Unknown))], FenceFailure.None, "");
        }
        catch (Exception error) when (error is IOException or PoisonPillException)
        {
            return new FenceTargetList([], error is IOException ? FenceFailure.Unreachable : FenceFailure.Configuration, error.Message);
        }
    }

    private (FenceFailure Failure, string Trouble) Look(string path, ProbeRequest request)
    {
        try
        {
            using var device = PillDevice.Open(open(path), cluster);
            var owner = device.ReadOwners().Find(each => each.Name == request.Target && each.Life != 0 && (request.SelfFencing is not { } known || known.Life == each.Life));
            var trouble = owner is null ? $"on {path}, the current incarnation of {request.Target} is not registered as watching for pills"
                : request.SelfFencing is { } target ? Objection(request.Target, request.OffWithin ?? TimeSpan.MaxValue, target, device.Superblock, owner)
                : null;
            return trouble is null ? (FenceFailure.None, "") : (FenceFailure.Configuration, trouble);
        }
        catch (Exception error) when (error is IOException or PoisonPillException)
        {
            return (error is IOException ? FenceFailure.Unreachable : FenceFailure.Configuration, error.Message);
        }
    }

    private async Task<FenceResult> OffAsync(FenceRequest request, CancellationToken cancellation)
    {
        var started = time.GetTimestamp();
        if (request.SelfFencing is not { Life: > 0 } target)
        {
            return FenceResult.Failed(FenceFailure.Configuration, $"The incarnation of {request.Target} to stop is not known, so no pill can be addressed to it.");
        }

        var leaving = options.Devices.Select(path => _sender.LeaveAsync(
            path, options.Devices.Count, request.Target, target.Life, options.Action, (set, owner) => Objection(request.Target, request.Deadline, target, set, owner))).ToList();
        try
        {
            var stood = await MajorityAsync(leaving, request.Deadline, cancellation).ConfigureAwait(false);
            if (stood.Count < Majority)
            {
                return TooFew(request, [.. leaving.Where(each => each.IsCompletedSuccessfully).Select(each => each.Result)]);
            }

            // From here on the pill stands on a majority.
            var since = time.GetTimestamp();
            var wait = stood.Max(left => WaitFor(target, left.Device!.Superblock, left.Owner!));
            if (time.GetElapsedTime(started) + wait > request.Deadline)
            {
                return FenceResult.Failed(FenceFailure.TimedOut, $"Writing the pill for {request.Target} took so long that the attempt has no time left to wait for its effect. The pill remains; try again.");
            }

            for (var waited = TimeSpan.Zero; waited < wait; waited = time.GetElapsedTime(since))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling((wait - waited).TotalMilliseconds)), time, cancellation).ConfigureAwait(false);
            }

            var stands = await StillStandsAsync(stood, cancellation).ConfigureAwait(false);
            return stands >= Majority
                ? FenceResult.SelfFenced(string.Create(
                    CultureInfo.InvariantCulture,
                    $"The pill for {request.Target} was on {stands} of {options.Devices.Count} devices for {wait.TotalSeconds:0.###} s: by then it has stopped, or its watchdog has reset it."))
                : FenceResult.Failed(
                    FenceFailure.Device,
                    string.Create(CultureInfo.InvariantCulture, $"The pill for {request.Target} is no longer on a majority of the devices ({stands} of {options.Devices.Count}), so it may have been missed. Try again."));
        }
        finally
        {
            foreach (var each in leaving)
            {
                // One that still hangs closes its device when it goes on.
                _ = each.ContinueWith(static done => done.Result.Device?.Dispose(), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
            }
        }
    }

    private TimeSpan WaitFor(SelfFencing target, Superblock set, OwnerBlock owner) => PillTime.Wait(target, set.ReadTimeout, owner.Guard, options.Margin);

    private string? Objection(string name, TimeSpan deadline, SelfFencing target, Superblock set, OwnerBlock owner)
    {
        if (owner.Guard <= TimeSpan.Zero)
        {
            return $"{name} reports no watchdog, so a pill would prove nothing if it hangs; configure 'watchdog' on it";
        }

        if (ExposedGuard.Explain(name, ExposedGuard.Read(owner.Guard)) is { } exposure)
        {
            return exposure;
        }

        var wait = WaitFor(target, set, owner);
        return wait <= deadline ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"a pill for {name} needs a wait of {wait.TotalSeconds:0.###} s, but the attempt may take only {deadline.TotalSeconds:0.###} s; set fencing.attemptDeadline to at least "
            + $"{Math.Ceiling(wait.TotalSeconds) + 2:0} s (and the device's off timeout, if it has one), or give {name} a shorter watchdog.timeout");
    }

    private async Task<List<LeftMessage>> MajorityAsync(List<Task<LeftMessage>> leaving, TimeSpan patience, CancellationToken cancellation)
    {
        var late = Task.Delay(patience, time, cancellation);
        var running = new List<Task<LeftMessage>>(leaving);
        var stood = new List<LeftMessage>();
        while (running.Count > 0 && stood.Count < Majority && await Task.WhenAny([.. running, late]).ConfigureAwait(false) is var done && done != late)
        {
            var left = await ((Task<LeftMessage>)done).ConfigureAwait(false);
            running.Remove((Task<LeftMessage>)done);
            if (left.Device is not null && (stood.Count == 0 || stood[0].Device!.Superblock.Set == left.Device.Superblock.Set))
            {
                stood.Add(left);
            }
        }

        cancellation.ThrowIfCancellationRequested();
        return stood;
    }

    private async Task<int> StillStandsAsync(List<LeftMessage> stood, CancellationToken cancellation)
    {
        var looks = stood.ConvertAll(left => Task.Factory.StartNew(left.Stands, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        await Task.WhenAny(Task.WhenAll(looks), Task.Delay(s_lookPatience, time, cancellation)).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return looks.Count(look => look.IsCompletedSuccessfully && look.Result);
    }

    private FenceResult TooFew(FenceRequest request, List<LeftMessage> ended)
    {
        var failed = ended.Find(left => left.Failure != FenceFailure.None);
        var troubles = ended.Select(left => left.Trouble).ToList();
        if (ended.Count < options.Devices.Count)
        {
            troubles.Add(string.Create(CultureInfo.InvariantCulture, $"{options.Devices.Count - ended.Count} of the devices did not answer"));
        }

        return FenceResult.Failed(
            failed?.Failure ?? FenceFailure.TimedOut,
            $"No pill could be written for {request.Target} to a majority of {options.Devices.Count} devices: {Told(troubles)}");
    }
}
