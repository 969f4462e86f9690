using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;

namespace Cluster.Locks.LinuxKernel.Tests.Simulation;

/// <summary>
/// One boot of fs/dlm as its controller and its users see it: configfs, sysfs, events, the monitor device and the membership
/// side of a recovery. Locks are not modelled; a lock space in use stands for all that it holds.
/// </summary>
internal sealed class KernelModel(uint node, KernelChecker checker) : IKernel
{
    private readonly SortedDictionary<uint, CommsEntry> _comms = [];
    private readonly SortedDictionary<string, SortedDictionary<uint, (bool IsNew, CommsEntry? Entry)>> _configfs =
        new(StringComparer.Ordinal);

    // The release_recover of each node's newest removal since the last start.
    private readonly Dictionary<(string Space, uint Node), uint> _gone = [];

    private string[] _answeredAhead = [];

    public uint Node => node;

    public string Address => $"10.0.0.{node}";

    public bool IsOn { get; set; } = true;

    /// <summary>Its lock manager's port is unreachable.</summary>
    public bool IsFiltered { get; set; }

    /// <summary>As Linux 6.19, whose GFS2 leaves the replay after a withdraw to the others. Else as 6.1.</summary>
    public bool HasReleaseRecover { get; set; }

    public bool IsMonitored { get; private set; }

    public List<ModelSpace> Spaces { get; } = [];

    public Queue<Input> Events { get; } = [];

    /// <summary>By lock space, the generation whose change the controller handled last; only for the checker.</summary>
    public Dictionary<string, ulong> Handling { get; } = [];

    /// <summary>The one caller that holds the kernel's mutex for creating and releasing lock spaces.</summary>
    public ModelSpace? Busy => Spaces.Find(space => !space.IsInUse);

    public bool HasWaitingCaller => Busy?.Caller is CallerState.AwaitsOnlineAnswer or CallerState.AwaitsOfflineAnswer;

    public bool HidesStacks { get; set; }

    public ModelSpace? Find(string name) => Spaces.Find(space => space.Name == name);

    public void OpenMonitor() => IsMonitored = true;

    public void CloseMonitor()
    {
        IsMonitored = false;
        Events.Clear();
        Spaces.FindAll(space => space.Locking == Locking.Running).ForEach(space => space.Locking = Locking.Stopped);
    }

    public void Mount(string name)
    {
        if (IsMonitored && Busy is null && Find(name) is null)
        {
            Spaces.Add(new ModelSpace(this, name));
            Events.Enqueue(new Input.Online(name, Spaces[^1].IsGfs2));
        }
    }

    public void Unmount(string name) => Release(name, withdraws: false);

    public void Withdraw(string name) => Release(name, HasReleaseRecover && Find(name) is { IsGfs2: true });

    private void Release(string name, bool withdraws)
    {
        if (Busy is not null || Find(name) is not { } space)
        {
            return;
        }

        space.WasAnsweredAhead |= space.HoldsAnswer;
        _answeredAhead = space.HoldsAnswer ? [.. _answeredAhead, name] : _answeredAhead;
        space.Caller = IsMonitored && !space.HoldsAnswer ? CallerState.AwaitsOfflineAnswer : CallerState.Freeing;
        space.IsWithdrawn = withdraws;
        Send(new Input.Offline(name, withdraws ? 1u : 0));
        checker.Note((withdraws ? "withdraw" : "unmount") + (IsMonitored ? "" : " without a controller"));
        checker.Releasing(space, isSeen: space.Caller == CallerState.AwaitsOfflineAnswer);
    }

    /// <summary>What the kernel's own threads do.</summary>
    public void Work()
    {
        foreach (ModelSpace space in Spaces.ToArray())
        {
            if (space.Caller == CallerState.Freeing)
            {
                Spaces.Remove(space);
                Send(new Input.Removed(space.Name));
            }
            else if (space.Locking == Locking.Recovering)
            {
                Recover(space);
            }

            if (space is { Caller: CallerState.AwaitsRecovery, HasRecovered: true })
            {
                space.Caller = CallerState.Mounted;
                checker.Mounted(space);
            }
        }
    }

    public void Apply(KernelEffect effect)
    {
        switch (effect)
        {
            case KernelEffect.Stop stop when Find(stop.Space) is { } space:
                space.Locking = Locking.Stopped;
                break;
            case KernelEffect.Start start when IsSuccessor(start.Space):
            case KernelEffect.Answer { Error: MountError.None } answer when IsSuccessor(answer.Space):
                break; // As KernelFiles does. In no other case may it be needed.
            case KernelEffect.Start start when Find(start.Space) is { Locking: not Locking.Running } space:
                Start(space);
                break;
            case KernelEffect.SetId set when Find(set.Space) is { } space:
                space.Id = set.Id;
                break;
            case KernelEffect.Answer answer when Find(answer.Space) is { } space:
                Answer(space, answer.Error);
                break;
            case KernelEffect.AddNode add:
                _configfs.TryAdd(add.Space, []);
                _configfs[add.Space][add.Node] = (true, _comms.GetValueOrDefault(add.Node));
                break;
            case KernelEffect.RemoveNode remove:
                checker.Check(remove.LeaveValue == 0 || HasReleaseRecover, $"interface: n{node} has no release_recover");
                _configfs.GetValueOrDefault(remove.Space)?.Remove(remove.Node);
                _gone[(remove.Space, remove.Node)] = remove.LeaveValue;
                break;
            case KernelEffect.RemoveSpace remove:
                _configfs.Remove(remove.Space);
                break;
            case KernelEffect.AddComms add:
                checker.RemovingComms(this, add.Node);
                _comms[add.Node] = new CommsEntry(add.Address);
                break;
            case KernelEffect.RemoveComms remove:
                checker.RemovingComms(this, remove.Node);
                _comms.Remove(remove.Node);
                break;
        }
    }

    public bool IsCutFrom(string address) => false;

    public Input.Lingers? FindLingering() => null;

    public bool HasReachedPeers(Effect.CheckPeers check) =>
        Find(check.Space) is { Locking: not Locking.Stopped } space && space.Members.Keys.All(peer => Connect(peer) is not null);

    public KernelSurvey Survey() => new(
        [
            .. Spaces.Where(space => space.Caller != CallerState.Freeing).Select(space => new FoundSpace(
                space.Name,
                space.Id != 0,
                [.. _configfs.GetValueOrDefault(space.Name)?.Keys.ToArray() ?? []],
                !space.IsGfs2 ? Gfs2State.None : space.IsWithdrawn ? Gfs2State.Withdrawn : Gfs2State.Healthy)),
        ],
        [.. _comms.Keys])
    {
        HasReleaseRecover = HasReleaseRecover,
    };

    // Without stacks a lost offline event is not found, which is a known limit; all else must work.
    public bool? IsCallerWaiting() => HidesStacks && Busy?.Caller != CallerState.AwaitsOfflineAnswer ? null : HasWaitingCaller;

    private bool IsSuccessor(string name) => Find(name) is { Id: 0 } && _answeredAhead.Contains(name);

    private void Send(Input uevent)
    {
        if (IsMonitored)
        {
            Events.Enqueue(uevent);
        }
    }

    private void Answer(ModelSpace space, MountError error)
    {
        checker.Answering(space, error);
        if (space.Caller == CallerState.AwaitsOfflineAnswer && !IsMonitored)
        {
            checker.Releasing(space, isSeen: !HidesStacks);
        }

        space.WasAnsweredAhead |= !IsMonitored;
        space.HoldsAnswer |= space.Caller is CallerState.AwaitsRecovery or CallerState.Mounted;
        space.Caller = space.Caller switch
        {
            CallerState.AwaitsOnlineAnswer => error == MountError.None ? CallerState.AwaitsRecovery : CallerState.Freeing,
            CallerState.AwaitsOfflineAnswer => CallerState.Freeing,
            _ => space.Caller,
        };
    }

    // As dlm_recover_members: a node that is new in configfs replaces the member with its id.
    private void Start(ModelSpace space)
    {
        SortedDictionary<uint, (bool IsNew, CommsEntry? Entry)> nodes = _configfs.GetValueOrDefault(space.Name) ?? [];
        space.Generation = Handling.GetValueOrDefault(space.Name);
        checker.Starting(space, [.. nodes.Keys]);
        foreach ((uint peer, ModelMember member) in space.Members.ToArray())
        {
            if (!nodes.TryGetValue(peer, out (bool IsNew, CommsEntry? Entry) listed) || listed.IsNew)
            {
                space.Members.Remove(peer);
                bool replaysJournal = !_comms.TryGetValue(peer, out CommsEntry? entry) || entry != member.Entry
                    || (!listed.IsNew && _gone.GetValueOrDefault((space.Name, peer)) != 0);
                checker.ReleasingLocks(space, member.Known, replaysJournal, isReplaced: listed.IsNew);
            }
        }

        foreach ((uint peer, (bool _, CommsEntry? entry)) in nodes.ToArray())
        {
            space.Members.TryAdd(peer, new ModelMember(entry));
            nodes[peer] = (false, entry);
        }

        _gone.Keys.Where(key => key.Space == space.Name).ToList().ForEach(key => _gone.Remove(key));
        space.Locking = Locking.Recovering;
    }

    private void Recover(ModelSpace space)
    {
        ModelSpace?[] peers = [.. space.Members.Keys.Select(peer => Connect(peer)?.Find(space.Name))];
        if (!peers.All(peer => peer is { Locking: not Locking.Stopped, Caller: not CallerState.Freeing }
            && peer.Id == space.Id && peer.Members.Keys.SequenceEqual(space.Members.Keys)))
        {
            return;
        }

        // A recovery has barriers of its own: when one member has finished, all know each other.
        foreach (ModelSpace? one in peers)
        {
            foreach (ModelSpace? other in peers)
            {
                checker.Meeting(one!, other!);
                one!.Members[other!.Kernel.Node].Known = other;
            }
        }

        (space.Locking, space.HasRecovered) = (Locking.Running, true);
        checker.Running(space);
    }

    private KernelModel? Connect(uint peer)
    {
        if (peer == node)
        {
            return this;
        }

        if (checker.KernelOf(peer) is not { IsFiltered: false } other || IsFiltered
            || !_comms.TryGetValue(peer, out CommsEntry? there) || there.Address != other.Address
            || !other._comms.TryGetValue(node, out CommsEntry? back) || back.Address != Address)
        {
            return null;
        }

        return (there.SpokeTo ??= other) == other && (back.SpokeTo ??= this) == this ? other : null;
    }
}
