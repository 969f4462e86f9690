using Cluster.Consensus;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Interim;

/// <summary>
/// A node with a real core, and with locks and a file that outlive it. When it is down it hears of no further change, but keeps
/// its lease and its links until it is fenced, like a machine whose clock was stopped.
/// </summary>
internal sealed class InterimNode(InterimGroup group, NodeId id, LockSpaceOptions options, InterimMutation mutation)
{
    private readonly List<(MemberId Peer, Queue<byte[]> Messages)> _inbox = [];
    private LockSpaceCore? _core;
    private bool _isPublishing;

    public NodeId Id => id;

    public GroupMember Self { get; private set; } = group.NewMember(id);

    public bool IsRunning => _core is not null;

    public bool IsExiting { get; private set; }

    public bool IsMaintained { get; set; } = id.Value % 2 == 1;

    /// <summary>The lock summary that its last member has left.</summary>
    public string LastSummary { get; private set; } = "";

    public bool HasInput => IsRunning && (Core.HasBacklog || Changes.Count > 0 || _inbox.Exists(HasArrived));

    public byte[] File { get; set; } = [];

    /// <summary>What a kill may leave in place of <see cref="File"/>, which is written in the background.</summary>
    public List<byte[]> EarlierFiles { get; } = [[]];

    public List<InterimLock> Locks { get; } = [];

    public Queue<Action<LockSpaceCore>> Changes { get; } = [];

    /// <summary>Until <see cref="InterimGroup.Now"/> has reached the time, nothing arrives from that member.</summary>
    public (MemberId Peer, MonotonicTime Until) SlowLink { get; set; }

    public LockSpaceCore Core => _core!;

    public void Start()
    {
        MemberId former = Self.Id;
        Self = group.NewMember(id);
        _core = new LockSpaceCore(options with { Self = Self.Id });
        Changes.Clear();
        Core.Mutate(mutation);
        Core.LoadTestimonies(File);
        _isPublishing = false;
        if (group.HasSummaries)
        {
            Core.KeepSummary(file: null);
        }

        foreach (InterimLock held in Locks)
        {
            Request(held, held.Held!.Value);
            Core.Restore(held.Id, new RestoredLock(former, held.Token));
            if (held.Asked is { } asked)
            {
                Core.Convert(held.Id, asked, LockFlags.None, group.Now);
                Core.RestoreConversion(held.Id, former);
            }
        }

        group.Join(this);
    }

    public void Declare()
    {
        Core.DeclareLocks();
        IsExiting = true;
        CarryOut();
    }

    public void Exit(bool testifies = false)
    {
        if (testifies)
        {
            Core.TestifyBeforeEnd();
            CarryOut();
        }

        LastSummary = _core?.Summary?.Text ?? "";
        (_core, IsExiting) = (null, false);
        _inbox.Clear();
        Locks.RemoveAll(each => each.Held is null);
    }

    public void Step(Random random, bool hearsChanges = true, bool renewsLease = true)
    {
        if (renewsLease)
        {
            Core.SetLease(group.Now + TimeSpan.FromMilliseconds(3), group.Now);
        }

        if (Core.NextTick <= group.Now)
        {
            Core.Tick(group.Now);
        }

        if (hearsChanges && random.Next(3) == 0 && Changes.TryDequeue(out Action<LockSpaceCore>? change))
        {
            change(Core);
        }
        else if (_inbox.FindAll(HasArrived) is { Count: > 0 } links)
        {
            (MemberId peer, Queue<byte[]> messages) = links[random.Next(links.Count)];
            Core.Receive(peer, LockMessageCodec.Decode(messages.Dequeue()), group.Now);
        }

        if (!_isPublishing && Core.NextSummary(IsMaintained, group.Now) is { } next)
        {
            _isPublishing = true;
            Changes.Enqueue(_ => Publish(next.Text));
        }

        CarryOut();
    }

    public void Ask(InterimLock wanted, LockMode mode)
    {
        wanted.Asked = mode;
        if (wanted.Held is null)
        {
            Locks.Add(wanted);
            Request(wanted, mode);
        }
        else
        {
            Core.Convert(wanted.Id, mode, LockFlags.None, group.Now);
        }

        CarryOut();
    }

    public void Cancel(InterimLock asking)
    {
        Core.Cancel(asking.Id, group.Now);
        CarryOut();
    }

    public void Release(InterimLock released)
    {
        Locks.FindAll(each => each.Parent == released).ForEach(Release);
        Locks.Remove(released);
        Core.Unlock(released.Id, group.Now, LockFlags.ForceUnlock);
        CarryOut();
    }

    public void ReleaseAll() => Locks.FindAll(each => each.Parent is null).ForEach(Release);

    private bool HasArrived((MemberId Peer, Queue<byte[]> Messages) link) =>
        link.Messages.Count > 0 && (link.Peer != SlowLink.Peer || group.Now >= SlowLink.Until);

    // The commit and its answer are steps of their own.
    private void Publish(string summary)
    {
        if (group.TrySummarize(this, summary))
        {
            Changes.Enqueue(core =>
            {
                _isPublishing = false;
                core.ConfirmSummary(group.Now);
            });
        }
    }

    private void Request(InterimLock wanted, LockMode mode)
    {
        WaitTerms terms = new() { Range = wanted.Range is { } range ? new RangeTerms(range) : null };
        wanted.Id = Core.Request(
            ResourceName.Create(wanted.Name), mode, LockFlags.None, group.Now, terms, wanted.Parent?.Id ?? default);
    }

    private void CarryOut()
    {
        if (Core.Visited > options.SliceSize)
        {
            group.Violations.Add($"work: {Self.NodeName} visited {Core.Visited} entries in one input");
        }

        if (Core.TakeTestimonies() is { } changed)
        {
            EarlierFiles.Add(File);
            File = changed;
        }

        foreach (OutgoingMessage message in Core.Effects.Messages)
        {
            group.Nodes.Find(each => each.IsRunning && each.Self.Id == message.To)?.Deliver(Self.Id, message.Message);
        }

        Core.Effects.Completions.ForEach(Complete);
        Core.Effects.Recovered.ForEach(generation => group.Acknowledge(Self.Id, generation));
        Core.Effects.Clear();
    }

    private void Deliver(MemberId from, LockMessage message)
    {
        if (!_inbox.Exists(link => link.Peer == from))
        {
            _inbox.Add((from, []));
        }

        group.Seen.Add(message.Body?.GetType().Name ?? "");
        _inbox.Find(link => link.Peer == from).Messages.Enqueue(LockMessageCodec.Encode(message));
    }

    private void Complete(LockCompletion done)
    {
        if (Locks.Find(each => each.Id == done.Id) is not { } asked)
        {
            return;
        }

        if (done.Status == LockStatus.Lost)
        {
            group.Violations.Add($"lost: {asked.Path} on {Self.NodeName}");
        }
        else if (done.Status != LockStatus.Granted && asked.Held is null)
        {
            Locks.Remove(asked);
        }
        else
        {
            (asked.Held, asked.Asked, asked.Token) = (done.Mode, null, done.Token);
            Check(asked, isNewGrant: done.Status == LockStatus.Granted);
        }
    }

    private void Check(InterimLock held, bool isNewGrant)
    {
        foreach (InterimNode other in group.Nodes.Where(node => node.Locks.Exists(held.Excludes)))
        {
            string promise = group.IsDown(other) || group.IsDown(this) ? "S3" : "S8";
            group.Violations.Add($"{promise}: {held.Path} is held on {Self.NodeName} and on {other.Self.NodeName}");
        }

        if (isNewGrant && held is { Held: LockMode.EX, Range: null })
        {
            if (held.Token <= group.Tokens.GetValueOrDefault(held.Path))
            {
                group.Violations.Add($"S6: {held.Path} was granted with {held.Token} after {group.Tokens[held.Path]}");
            }

            group.Tokens[held.Path] = held.Token;
        }
    }
}
