using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>Nodes with one lock space, its kernel-held group and the network, in one thread and in virtual time.</summary>
internal sealed class PosixCluster(PosixMutation mutation = PosixMutation.None)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(100);

    private MonotonicTime _now = new(1);
    private Generation _generation;
    private uint _lastMember;

    /// <summary>The members: a node that is down stays until it is fenced.</summary>
    public List<PosixNode> Nodes { get; } = [];

    public int MessagesSent { get; private set; }

    public int Crashes { get; private set; }

    public PosixNode this[int index] => Nodes[index];

    public static PosixCluster Of(int nodes)
    {
        PosixCluster cluster = new();
        for (int added = 0; added < nodes; added++)
        {
            cluster.Join();
        }

        cluster.Settle();
        return cluster;
    }

    /// <summary>For <see cref="ModelPlockDevice.AtSystemCall"/>.</summary>
    public static void KillController() => throw new KilledException();

    public PosixNode Join()
    {
        uint id = ++_lastMember;
        PosixNode node = new(new GroupMember(new MemberId(id), (int)id, new NodeId(id), $"n{id}", new Incarnation(id), ""));
        Nodes.Add(node);
        node.Driver = NewDriver(node);
        Step(node, core => core.Open(Fcntl.Space));
        StartGeneration();
        return node;
    }

    public void Crash(PosixNode node)
    {
        Crashes++;
        node.Driver = null;
        node.Changes.Clear();
        node.Inbox.Clear();
    }

    /// <summary>Starts the controller again; its adoption forces a generation.</summary>
    public void Restart(PosixNode node)
    {
        node.Driver = NewDriver(node);
        Step(node, _ => { });
        StartGeneration();
    }

    public void DeclareDown(PosixNode node)
    {
        Crash(node);
        node.IsDown = true;
        Generation stopped = _generation;
        Publish((core, _) => core.Stop(Fcntl.Space, stopped, [node.Member.Id]));
    }

    public void Fence(PosixNode node)
    {
        node.IsFenced = true;
        Nodes.Remove(node);
        StartGeneration();
    }

    /// <summary>A connection breaks, with all that is on its way, and is made again.</summary>
    public void BreakLink(PosixNode from, PosixNode to)
    {
        to.Inbox.RemoveAll(each => each.From == from.Member.Id);
        Step(from, core => core.PeerReset(Fcntl.Space, to.Member.Id));
    }

    /// <summary>Makes a call, and lets everything happen that needs no time.</summary>
    public PlockCall Call(int node, PlockRecord request)
    {
        PlockCall call = Nodes[node].Kernel.Call(request);
        Settle();
        return call;
    }

    public bool TryRead(PosixNode node) =>
        node.Driver is { MayRead: true } driver && node.Kernel.Wait(0) && Step(node, _ => driver.Read());

    public bool TryChange(PosixNode node) => node.Changes.TryDequeue(out Action<PosixCore>? change) && Step(node, change);

    /// <summary>Delivers the oldest message of the sender of the one at a place.</summary>
    public bool TryDeliver(PosixNode node, int place = 0)
    {
        if (node.Inbox.Count == 0)
        {
            return false;
        }

        MemberId from = node.Inbox[place % node.Inbox.Count].From;
        int oldest = node.Inbox.FindIndex(each => each.From == from);
        LockMessage message = node.Inbox[oldest].Message;
        node.Inbox.RemoveAt(oldest);
        return Step(node, core => core.Receive(Fcntl.Space, from, message));
    }

    public void Tick()
    {
        _now += s_tick;
        Nodes.ForEach(node => Step(node, core => core.Tick()));
    }

    public bool TryAnything() => Nodes.Exists(TryChange) || Nodes.Exists(node => TryRead(node) || TryDeliver(node));

    public void Settle()
    {
        for (int steps = 0; TryAnything(); steps++)
        {
            Assert.True(steps < 100_000, "the nodes never come to rest");
        }

        LockSpaceAudit.TryCheck([.. Nodes.Select(node => node.Driver?.Core.RangesOf(Fcntl.Space)).OfType<LockSpaceCore>()]);
    }

    public void Pass(TimeSpan time)
    {
        for (MonotonicTime end = _now + time; _now < end;)
        {
            Tick();
            Settle();
        }
    }

    /// <summary>False if the controller is down.</summary>
    public bool Step(PosixNode node, Action<PosixCore> input)
    {
        if (node.Driver is not { } driver)
        {
            return false;
        }

        try
        {
            driver.Core.Advance(_now, node.HasLease ? _now + (s_tick * 3) : MonotonicTime.DistantPast);
            input(driver.Core);
            driver.CarryOut();
        }
        catch (KilledException)
        {
            Crash(node);
        }

        return true;
    }

    private PosixDriver NewDriver(PosixNode node) => new(node, node.Kernel, messages => Send(node, messages), mutation);

    private void Send(PosixNode from, List<(uint Space, OutgoingMessage Message)> messages)
    {
        foreach ((_, OutgoingMessage message) in messages)
        {
            MessagesSent++;
            Nodes.Find(node => node.Member.Id == message.To && node.Driver is not null)?.Inbox
                .Add((from.Member.Id, message.Message));
            from.Kernel.AtSystemCall?.Invoke();
        }
    }

    private void StartGeneration()
    {
        if (!Nodes.Exists(node => node.IsDown))
        {
            Generation stopped = _generation, started = _generation = _generation.Next;
            GroupMember[] members = [.. Nodes.Select(node => node.Member)];
            Publish((core, _) => core.Stop(Fcntl.Space, stopped, []));
            Publish((core, self) => core.Start(Fcntl.Space, started, self, members));
        }
    }

    private void Publish(Action<PosixCore, MemberId> change)
    {
        foreach (PosixNode node in Nodes.Where(node => node.Driver is not null))
        {
            node.Changes.Enqueue(core => change(core, node.Member.Id));
        }
    }

    private sealed class KilledException : Exception;
}
