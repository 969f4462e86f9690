namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>Judges by what processes see, and knows nothing of the controller.</summary>
internal sealed class PosixChecker
{
    private readonly Dictionary<PlockCall, Watch> _watches = [];

    public List<PosixProcess> Processes { get; } = [];

    /// <summary>Each begins with the promise that is broken.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>The cases that have come up.</summary>
    public HashSet<string> Seen { get; } = [];

    /// <summary>After every step. Returns answered calls to their processes.</summary>
    public void Check()
    {
        foreach (PosixProcess process in Processes)
        {
            if (process.Call is { } call && !process.Node.IsDown)
            {
                Follow(process, call);
            }
        }

        foreach (PosixProcess process in Processes)
        {
            if (process.Call is { Result: not null } call && !process.Node.IsDown)
            {
                Judge(process, call);
            }
        }
    }

    private void Follow(PosixProcess process, PlockCall call)
    {
        if (!_watches.TryGetValue(call, out Watch? watch))
        {
            watch = new Watch(Processes.Where(other => other != process).ToDictionary(other => other, _ => -1));
            _watches.Add(call, watch);
        }

        LockedBytes wanted = LockedBytes.Of(call.Request);
        foreach (PosixProcess other in Processes)
        {
            watch.MayHaveConflicted |= other != process && other.Possible.Conflicts(wanted) != 0;
            if (watch.AlwaysInWay.TryGetValue(other, out int bytes))
            {
                watch.AlwaysInWay[other] = bytes & other.Certain.Conflicts(wanted);
            }
        }
    }

    private void Judge(PosixProcess process, PlockCall call)
    {
        _watches.Remove(call, out Watch? watch);
        PlockRecord request = call.Request;
        Seen.Add($"{request.Operation}{(request.Waits ? " waiting" : "")}: {call.Result}");
        string? violation = (request.Operation, call.Result) switch
        {
            _ when process.Node.Kernel.Mismatches > 0 => "order: an answer went to another request",
            (_, PlockResult.Again or PlockResult.Conflict or PlockResult.Deadlock) =>
                watch!.MayHaveConflicted ? null : "phantom: no lock was in the way",
            (PlockOperation.Get, PlockResult.Success) =>
                watch!.AlwaysInWay.Values.All(bytes => bytes == 0) ? null : "S8: a held lock was not reported",
            (_, PlockResult.Success) => null,
            (_, PlockResult.Interrupted) when process.IsInterrupted => null,
            _ => "result: the call can't fail so",
        };
        process.Finish();
        if (Processes.Find(other => other != process && other.Certain.Conflicts(process.Certain) != 0) is { } holder)
        {
            violation ??= $"{(holder.Node.IsDown ? "S3" : "S8")}: process {holder.Id} holds these bytes";
        }

        if (violation is not null)
        {
            Violations.Add($"{violation}; {call.Result} for {request}");
        }
    }

    /// <param name="AlwaysInWay">For each process, the bytes on which it has certainly conflicted since the call began.</param>
    private sealed record Watch(Dictionary<PosixProcess, int> AlwaysInWay)
    {
        public bool MayHaveConflicted { get; set; }
    }
}
