using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>
/// The shell of lockd around a real member and the real <see cref="Succession"/>. Each call to the daemon, and each answer, is a
/// step of its own, so that the server can be killed between any two.
/// </summary>
internal sealed class LockServer
{
    private readonly World _world;
    private readonly LockNode _node;
    private readonly RandomStream _random;
    private readonly ServerSummaries _summaries;
    private readonly List<ServedSession> _sessions = [];

    // The daemon has handled the first calls, whose answers are on their way.
    private readonly List<SuccessionEffect.Call> _calls = [];
    private readonly Queue<string?> _answers = [];
    private SuccessionEffect.Wait? _poll;

    public LockServer(World world, LockMember member, UserLocks users, LockNode node)
    {
        (_world, Member, Users, _node) = (world, member, users, node);
        _random = world.Stream($"sessions of {member.Process.Endpoint}");
        _summaries = new ServerSummaries(world, member);
        Record = new GrantRecord(node, world.Mutant.Doubt) { WritesBriefly = true };
        Succession = new Succession(member.Process.Group, Record, left: null)
        {
            Facts = new SuccessionFacts { Incarnation = member.Process.Incarnation.Value },
        };
    }

    public LockMember Member { get; }

    public UserLocks Users { get; }

    public GrantRecord Record { get; }

    public Succession Succession { get; }

    public LockSpaceChecker Space => _world.Checks.Containment.Space;

    /// <summary>The locks that it has restored for clients that were paused.</summary>
    public int LocksInDoubt { get; private set; }

    public MemberId Self => Member.Core.Self;

    private bool HasDaemon => Member.Process.Machine.Daemon is { Paused: false };

    public void Start()
    {
        _node.Server = this;
        Member.Core.Mutate(_world.Mutant.Interim);
        Member.Core.KeepSummary(file: null);
        Member.Core.LoadTestimonies(_world.Mutant.DropsTestimonies ? [] : _node.Testimonies);
        Succession.Joined(new OrphanGuard(Self.Value, Member.Process.ProcessId, StartTicks: 1), Record, isReplayed: false);
        FindEndedProcesses();
        foreach (RecordedSession recorded in Record.Unplaced.Where(MayRestore).ToArray())
        {
            LockClient client = _node.Find(recorded.Process.Id)!;
            LocksInDoubt += client.IsPaused ? recorded.Locks.Count : 0;
            Open(client, recorded).Restore();
        }
    }

    public void End()
    {
        _node.Server = null;
        _node.Holders.MemberEnded(Self);
        _summaries.End();

        // One that is killed has no last step. One that ends by itself testifies if a node is suspect, and may do so at any time.
        if (Member.Process.HasEnded && _random.Chance(0.5))
        {
            Users.BeginStep(Member.Process.Machine.Clock.Now);
            Member.Core.TestifyBeforeEnd();
            StoreTestimonies();
        }
    }

    /// <summary>After each step of the core, before its effects.</summary>
    public void StoreTestimonies() => _node.Testimonies = Member.Core.TakeTestimonies() ?? _node.Testimonies;

    /// <summary>Null until the daemon has registered the client.</summary>
    public ServedSession? Accept(LockClient client)
    {
        if (_sessions.Find(each => each.Client == client) is not { } session)
        {
            session = Open(client, Record.NewSession(client.NameAt(Self), client.Process));
            Record.Save(session.Recorded);
        }

        return session.TryRegister() ? session : null;
    }

    /// <summary>A client has resumed its session, and is done with a former member. False: it must report again.</summary>
    public bool TryRelease(LockClient client, MemberId former)
    {
        HolderReport report = new(client.Process, former) { IsLast = true };
        Succession.Reported(report);
        ReportVerdict verdict = report.Judge(isMemberRecorded: false, Record.ProtectsUncounted(former, client.Process));
        return verdict == ReportVerdict.Done
            || (HasDaemon && _node.Holders.Handle(new(HolderCall.Release, new(former, client.Process))) is null);
    }

    /// <summary>The unanswered calls go to the next daemon.</summary>
    public void LoseAnswers() => _answers.Clear();

    public void Tick()
    {
        _summaries.Tick();
        _sessions.RemoveAll(each => !each.Client.IsAlive && each.TryEnd());
        _sessions.FindAll(_ => _random.Chance(0.05)).ForEach(each => each.MarkIfIdle());
        if (_poll is { } due && _random.Chance(0.1))
        {
            _poll = null;
            FindEndedProcesses();
            Succession.Answered(due);
        }

        for (TakeEffects(); HasDaemon && _calls.Count > 0 && _random.Chance(0.85); TakeEffects())
        {
            if (_answers.Count < _calls.Count && (_answers.Count == 0 || _random.Chance(0.5)))
            {
                _answers.Enqueue(_node.Holders.Handle(_calls[_answers.Count]));
            }
            else
            {
                Succession.Answered(_calls[0], _answers.Dequeue());
                _calls.RemoveAt(0);
            }
        }
    }

    // The other effects concern orphans, or a lockd without a member. Sessions look at their tickets themselves.
    private void TakeEffects()
    {
        Succession.Advance();
        while (Succession.Effects.TryDequeue(out SuccessionEffect? effect))
        {
            _poll = effect as SuccessionEffect.Wait ?? _poll;
            _calls.AddRange(effect is SuccessionEffect.Call call ? [call] : []);
        }
    }

    private bool MayRestore(RecordedSession recorded) =>
        Succession.Facts.RefusalToRestore("", recorded.Protector, isBarred: false, Member.Core.TakesReplays) is null;

    private void FindEndedProcesses() => Succession.ProcessesEnded(
        Record.Unplaced.Select(each => each.Process).Where(process => _node.Find(process.Id) is null).ToHashSet());

    private ServedSession Open(LockClient client, RecordedSession recorded)
    {
        _sessions.Add(new ServedSession(this, client, recorded));
        return _sessions[^1];
    }
}
