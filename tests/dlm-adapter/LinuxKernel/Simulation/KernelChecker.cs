using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Tests.Simulation;

/// <summary>Judges by what the kernels do and by which machines are on, never by what a controller or a group believes.</summary>
internal sealed class KernelChecker
{
    private readonly List<KernelModel> _kernels = [];
    private readonly HashSet<(string Space, uint Node)> _mayHaveWithdrawn = [];

    /// <summary>Each begins with the name of the promise.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>The cases that the run has covered.</summary>
    public HashSet<string> Seen { get; } = [];

    public KernelModel Boot(uint node)
    {
        _kernels.RemoveAll(kernel => !kernel.IsOn);
        _kernels.Add(new KernelModel(node, this));
        return _kernels[^1];
    }

    public KernelModel? KernelOf(uint node) => _kernels.Find(kernel => kernel.Node == node && kernel.IsOn);

    public void Note(string seen) => Seen.Add(seen);

    public void Check(bool holds, string violation)
    {
        if (!holds)
        {
            Violations.Add(violation);
        }
    }

    public void Starting(ModelSpace space, uint[] nodes)
    {
        Check(space.Id != 0 && nodes.Contains(space.Kernel.Node), $"interface: {space} starts without its id or its own node");
        Check(space.Caller != CallerState.Freeing || space.WasAnsweredAhead, $"interface: {space} starts while it is freed");
        foreach (ModelSpace other in Others(space).Where(other => nodes.Contains(other.Kernel.Node)))
        {
            Check(
                other.Locking == Locking.Stopped || other.Caller == CallerState.Freeing || other.Generation >= space.Generation,
                $"barrier: {space} starts before {other} has stopped");
        }
    }

    public void ReleasingLocks(ModelSpace space, ModelSpace? former, bool replaysJournal, bool isReplaced)
    {
        if (former is { IsInUse: true })
        {
            Check(!former.Kernel.IsOn, $"S3: {space} releases the locks of {former}, whose machine is on");
            Check(replaysJournal, $"journal: {space} releases the locks of {former} without replaying its journal");
            Note(isReplaced ? "failed and back in one recovery" : "journal replayed");
        }
        else if (former is { IsWithdrawn: true } && space.Caller is CallerState.Mounted or CallerState.AwaitsRecovery)
        {
            Check(replaysJournal, $"withdraw: {space} releases the locks of {former} without replaying its journal");
            Note($"withdraw replayed by {(space.Kernel.HasReleaseRecover ? "a new" : "an old")} kernel");
        }
        else if (former is not null && isReplaced)
        {
            Note("left and back in one recovery");
        }
    }

    /// <param name="space">It is being released.</param>
    /// <param name="isSeen">Whether a controller can find out how.</param>
    public void Releasing(ModelSpace space, bool isSeen)
    {
        if (space.IsWithdrawn || (!isSeen && space.IsGfs2 && space.Kernel.HasReleaseRecover))
        {
            _mayHaveWithdrawn.Add((space.Name, space.Kernel.Node));
        }
    }

    public void Held(string space, uint forNode)
    {
        Note("held for a withdraw");
        Check(_mayHaveWithdrawn.Contains((space, forNode)), $"stall: {space} waits for n{forNode}, which only unmounted");
    }

    public void Meeting(ModelSpace space, ModelSpace peer) => Check(
        (space.Members[peer.Kernel.Node].Known ?? peer) == peer, $"rejoin: {space} takes {peer} for its predecessor");

    public void Running(ModelSpace space)
    {
        // One that is not in use yet may be a stale newcomer whose group has long gone on; it is judged when it mounts.
        if (space.IsInUse)
        {
            CheckAlone(space);
        }
    }

    public void Mounted(ModelSpace space)
    {
        Note("mount");
        CheckAlone(space);
    }

    public void RemovingComms(KernelModel kernel, uint node)
    {
        Check(
            kernel.Spaces.TrueForAll(space =>
                space.Locking == Locking.Stopped || space.Caller == CallerState.Freeing || !space.Members.ContainsKey(node)),
            $"interface: n{kernel.Node} closes its connection to n{node} under a lock space that uses it");
        Check(
            !kernel.Spaces.Exists(space =>
                space.IsInUse && space.Members.GetValueOrDefault(node)?.Known is { IsInUse: true, Kernel.IsOn: true }),
            $"connection: n{kernel.Node} loses messages of n{node}, which runs and is still a member");
    }

    public void Answering(ModelSpace space, MountError error)
    {
        Note($"answer {error}");
        bool releases = space is { Caller: CallerState.AwaitsOfflineAnswer, WasAnsweredAhead: false } || error != MountError.None;
        Check(!releases || space.Locking == Locking.Stopped, $"interface: {space} is released without being stopped");

        // Only a takeover answers on a guess, and it does so before it opens the monitor.
        if (space.Caller is CallerState.Mounted or CallerState.AwaitsRecovery)
        {
            Check(!space.Kernel.IsMonitored && error == MountError.None, $"interface: {space} is answered twice");
            Note("answer on a guess");
        }
    }

    // Of two lock spaces in use, the one that recovered later must have done so with the other.
    private void CheckAlone(ModelSpace space)
    {
        foreach (ModelSpace other in Others(space).Where(other => other.IsInUse && other.Generation <= space.Generation))
        {
            Check(space.Members.ContainsKey(other.Kernel.Node), $"S8: {space} grants locks without knowing {other}");
        }
    }

    private IEnumerable<ModelSpace> Others(ModelSpace space) =>
        _kernels.Where(kernel => kernel.IsOn && kernel != space.Kernel)
            .Select(kernel => kernel.Find(space.Name))
            .OfType<ModelSpace>();
}
