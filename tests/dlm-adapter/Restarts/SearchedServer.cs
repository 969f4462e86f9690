using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>
/// One lockd: the real <see cref="Succession"/> and record of grants, in a shell that makes a step of every effect.
/// </summary>
internal sealed class SearchedServer
{
    private static readonly OrphanGrant[] s_orphans = [new(ResourceName.Create("r"), LockMode.EX, new(1), FormerProcess: 1)];

    private readonly RestartWorld _world;
    private readonly List<SuccessionEffect> _pending = [];

    // The calls to the daemon, in order. It has handled the first ones, whose answers are on their way.
    private readonly List<SuccessionEffect.Call> _calls = [];
    private readonly List<string?> _answers = [];
    private readonly List<MemberId> _recorded = [];
    private GrantRecord? _grants;

    // The orphans of a member whose end the core has yet to learn.
    private OrphanGrant[]? _atEnd;

    public SearchedServer(RestartWorld world, int process)
    {
        (_world, Process) = (world, process);
        _grants = world.Grants is null ? null : OpenRecord();
        Core = new Succession("s", _grants, world.MemberFile, world.Mutant.Succession);
        Look();
    }

    public int Process { get; }

    public Succession Core { get; }

    /// <summary>The member that has taken the lock space over; none before.</summary>
    public MemberId Member { get; private set; }

    public SearchedSession? Session { get; set; }

    public bool TakesReturn => Member != MemberId.None && Session is null or { TakesReturn: true };

    public bool IsHandingOver => Core.Facts.IsHandingOver;

    private SearchedGroup Group => _world.Group;

    private OrphanGrant[] Orphans => _world.Left.HasOrphan && Group.LockFrom is not null ? s_orphans : [];

    public bool MayRestore(MemberId former) =>
        Core.Facts.RefusalToRestore("s", former, isBarred: false, Group.TakesReplays) is null;

    public void ListSteps(List<RestartStep> steps)
    {
        bool mayJoin = Group.Running == MemberId.None && _atEnd is null && !IsHandingOver;
        if (mayJoin)
        {
            steps.Add(new("lockd joins", Group.Join, IsOwed: _pending.Exists(each => each is SuccessionEffect.Join)));
        }
        else if (_atEnd is not null)
        {
            steps.Add(new("lockd notices the end of its member", NoticeEnd));
        }
        else if (Member != Group.Running)
        {
            steps.Add(new("lockd restores what former members have left", TakeOver));
        }

        foreach (SuccessionEffect effect in _pending)
        {
            ListStepsOf(effect, steps);
        }

        if (_answers.Count < _calls.Count)
        {
            SuccessionEffect.Call next = _calls[_answers.Count];
            steps.Add(new("clusterd handles", () => _answers.Add(_world.Daemon.Handle(next)), Subject: next));
            if (_world.Left.Failures > 0)
            {
                steps.Add(new("clusterd refuses", Refuse, IsOwed: false, next));
            }
        }

        if (_answers.Count > 0)
        {
            steps.Add(new("lockd gets the answer to", ReadAnswer, Subject: _calls[0]));
        }

        if (_calls.Count > 0 && _world.Left.Failures > 0)
        {
            steps.Add(new("lockd waits no longer for", () => Fail(_calls[0]), IsOwed: false, _calls[0]));
        }

        Session?.ListSteps(steps);
    }

    /// <summary>After each step. A deletion happens under the same lock as the input that causes it.</summary>
    public void TakeEffects()
    {
        Core.Advance();
        while (Core.Effects.TryDequeue(out SuccessionEffect? effect))
        {
            switch (effect)
            {
                case SuccessionEffect.Call call:
                    _calls.Add(call);
                    break;
                case SuccessionEffect.DeleteRecord:
                    _world.MemberFile = null;
                    break;
                case SuccessionEffect.DeleteGrants:
                    _recorded.Add(_grants!.Member);
                    (_world.Grants, _grants) = (null, null);
                    break;
                case SuccessionEffect.Join or SuccessionEffect.Wait:
                case SuccessionEffect.ListOrphans or SuccessionEffect.WriteRecord:
                    _pending.Add(effect);
                    break;
            }
        }

        _pending.Sort(static (one, other) => RankOf(one).CompareTo(RankOf(other)));

        static int RankOf(SuccessionEffect effect) => effect switch
        {
            SuccessionEffect.Wait wait => (int)wait.Pause,
            SuccessionEffect.Join => -1,
            _ => -2,
        };
    }

    public void TakeOver()
    {
        Member = Group.Running;

        // Each run keeps only the file that its lock needs. The other one's effects would only multiply the states.
        bool hasOrphan = _world.Left.HasOrphan;
        _grants ??= hasOrphan ? null : OpenRecord();
        MemberRecord? left = Core.Joined(new OrphanGuard(Member.Value, Process, StartTicks: 1), _grants, isReplayed: hasOrphan);
        if (left is { Orphans.Length: > 0 } && MayRestore(new(left.Member)))
        {
            Group.LockFrom = new MemberId(left.Member);
        }

        Core.OrphansChanged();
        if (_grants?.Unplaced is [var entry] && _world.Client.IsAlive && MayRestore(entry.Protector))
        {
            (Session = new SearchedSession(_world, this, _grants, entry)).Restore();
        }
    }

    public SearchedSession OpenSession()
    {
        _world.Client.Welcomed(Member);
        SessionName name = SearchedClient.NameAt(Member);
        return Session ??= new(_world, this, _grants!, _grants!.NewSession(name, SearchedClient.Process));
    }

    public void Welcome() => OpenSession().BeginReplay();

    /// <summary>As <c>HolderReleases</c>. False: the client must report again, as it must while the answer would wait.</summary>
    public bool Answer(HolderReport report)
    {
        Core.Reported(report);
        if (Session?.Hear(report) == true || (report.IsOnOwnMember && Core.Registrations.Has(new(Member, report.Sender))))
        {
            return false;
        }

        ReportVerdict verdict =
            report.Judge(_recorded.Contains(report.Member), _grants?.ProtectsUncounted(report.Member, report.Sender) == true);
        if (verdict == ReportVerdict.Release)
        {
            _world.Daemon.Handle(new SuccessionEffect.Call(HolderCall.Release, new(report.Member, report.Sender)));
        }

        return verdict != ReportVerdict.Repeat;
    }

    /// <summary>The client library sends the unanswered calls to the next daemon.</summary>
    public void LoseAnswers() => _answers.Clear();

    public void HandOver()
    {
        Core.Facts = new SuccessionFacts { IsHandingOver = true };
        Core.HandOver();
    }

    public void Expel()
    {
        (_atEnd, Member) = (Orphans, MemberId.None);
        Group.EndRunning();
    }

    private void ListStepsOf(SuccessionEffect effect, List<RestartStep> steps)
    {
        if (effect is not SuccessionEffect.Join || Member != MemberId.None || _atEnd is not null || IsHandingOver)
        {
            steps.Add(new("lockd finishes", () => Finish(effect), Subject: effect));
        }

        if (effect is SuccessionEffect.WriteRecord && _world.Left.Failures > 0)
        {
            steps.Add(new("lockd fails at", () => Fail(effect), IsOwed: false, effect));
        }
    }

    private void Finish(SuccessionEffect effect)
    {
        _pending.RemoveAll(each => ReferenceEquals(each, effect));
        switch (effect)
        {
            case SuccessionEffect.ListOrphans when Member != MemberId.None:
                Core.OrphansListed(effect, Orphans);
                return;
            case SuccessionEffect.WriteRecord write:
                _world.MemberFile = write.Record;
                break;
            case SuccessionEffect.Wait { Pause: SuccessionPause.Poll }:
                FindEndedProcesses();
                break;
        }

        Core.Answered(effect);
    }

    // A call stays on its way, so the daemon carries it out all the same.
    private void Fail(SuccessionEffect effect)
    {
        _world.Left.Failures--;
        _pending.RemoveAll(each => ReferenceEquals(each, effect));
        if (effect is SuccessionEffect.WriteRecord)
        {
            (_world.MemberFile, _world.WasMemberFileLost) = (null, true);
        }

        Core.Answered(effect, "it has failed");
    }

    private void Refuse()
    {
        _world.Left.Failures--;
        _answers.Add("the disk is full");
    }

    private void ReadAnswer()
    {
        Core.Answered(_calls[0], _answers[0]);
        _calls.RemoveAt(0);
        _answers.RemoveAt(0);
    }

    private void NoticeEnd()
    {
        Core.MemberEnded(_atEnd!, isUnused: false);
        _atEnd = null;
    }

    private void Look()
    {
        FindEndedProcesses();
        Core.Look();
    }

    private void FindEndedProcesses()
    {
        if (!_world.Client.IsAlive)
        {
            Core.ProcessesEnded(new HashSet<RecordedProcess> { SearchedClient.Process });
        }
    }

    private GrantRecord OpenRecord()
    {
        GrantRecord grants = new(_world.Grants ??= new SearchedRecord(), _world.Mutant.Doubt);
        _recorded.AddRange(grants.Unplaced.Select(each => each.Name.Member).Append(grants.Member).Distinct());
        return grants;
    }
}
