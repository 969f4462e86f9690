using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Simulation.Holders;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>
/// The shell of lockd around a real member and the real <see cref="GrantRecord"/>. Each call to the daemon, and each answer, is a
/// step of its own, so that the server can be killed between any two.
/// </summary>
internal sealed class LockServer(World world, LockMember member, UserLocks users, LockNode node)
{
    private readonly RandomStream _random = world.Stream($"sessions of {member.Process.Endpoint}");
    private readonly List<ServedSession> _sessions = [];
    private readonly ServerSummaries _summaries = new(world, member);

    public LockMember Member => member;

    public UserLocks Users => users;

    public GrantRecord Record { get; } = new(node, world.Mutant.Doubt);

    public LockSpaceChecker Space => world.Checks.Containment.Space;

    /// <summary>The locks that it has restored for clients that were paused.</summary>
    public int LocksInDoubt { get; private set; }

    private MemberId Self => member.Core.Self;

    public void Start()
    {
        node.Server = this;
        Record.Member = Self;
        member.Core.Mutate(world.Mutant.Interim);
        member.Core.KeepSummary(file: null);
        member.Core.LoadTestimonies(world.Mutant.DropsTestimonies ? [] : node.Testimonies);
        foreach (RecordedSession recorded in Record.Unplaced.ToArray())
        {
            if (Find(recorded.Process) is { } client)
            {
                LocksInDoubt += client.IsPaused ? recorded.Locks.Count : 0;
                Open(client, recorded).Restore();
            }
            else
            {
                Record.End(recorded);
            }
        }
    }

    public void End()
    {
        node.Server = null;
        _summaries.End();

        // One that is killed has no last step. One that ends by itself testifies if a node is suspect, and may do so at any time.
        if (member.Process.HasEnded && _random.Chance(0.5))
        {
            users.BeginStep(member.Process.Machine.Clock.Now);
            member.Core.TestifyBeforeEnd();
            StoreTestimonies();
        }
    }

    /// <summary>After each step of the core, before its effects.</summary>
    public void StoreTestimonies() => node.Testimonies = member.Core.TakeTestimonies() ?? node.Testimonies;

    /// <summary>Null until the daemon has registered the client.</summary>
    public ServedSession? Accept(LockClient client)
    {
        if (_sessions.Find(each => each.Client == client) is { } known)
        {
            return known.IsProtected ? known : null;
        }

        RecordedSession recorded = Record.NewSession(new(Self, (ulong)client.ProcessId), new(client.ProcessId, StartTicks: 1));
        Record.Save(recorded);
        Open(client, recorded);
        return null;
    }

    public void Tick()
    {
        _summaries.Tick();
        foreach (ServedSession ended in _sessions.FindAll(each => !each.Client.IsAlive))
        {
            _sessions.Remove(ended);
            ended.End();
        }

        if (member.Process.Machine.Daemon is { Paused: false })
        {
            _sessions.FindAll(each => !each.IsProtected && _random.Chance(0.3)).ForEach(Protect);
            Record.Releasable().FindAll(_ => _random.Chance(0.7)).ForEach(Release);
        }
    }

    private ServedSession Open(LockClient client, RecordedSession recorded)
    {
        Record.AddRegistration(Self, recorded.Process);
        _sessions.Add(new ServedSession(this, client, recorded));
        return _sessions[^1];
    }

    private void Protect(ServedSession session)
    {
        if (session.Client.Registrations.Exists(each => each.Server == member.Process))
        {
            Record.Protect(session.Recorded, Self);
            session.IsProtected = true;
            return;
        }

        ToyClient registration = new(world, member.Process, session.Client.ProcessId, letsGoAt: long.MaxValue);
        session.Client.Registrations.Add(registration);
        member.Process.Machine.Clients.Add(registration);
    }

    private void Release(RecordedRegistration former)
    {
        if (Find(former.Process)?.Registrations.Find(each => each.Server.Id == former.Member) is { IsHolding: true } registration)
        {
            registration.LetGo();
        }
        else
        {
            Record.Released(former);
        }
    }

    private LockClient? Find(RecordedProcess process) => node.Clients.Find(client => client.ProcessId == process.Id);
}
