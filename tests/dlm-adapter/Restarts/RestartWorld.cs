using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Simulation.Sessions;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>
/// One node with one lock space, and either a client that may hold a lock or an orphan. A kill can follow every step.
/// </summary>
internal sealed class RestartWorld
{
    private RestartBounds _left;
    private int _servers;
    private bool _isPurged;

    /// <summary>
    /// The first lockd has just joined. Its client is connected and holds nothing, or its orphan has just appeared.
    /// </summary>
    public RestartWorld(RestartBounds bounds, RestartMutant mutant)
    {
        (_left, Mutant) = (bounds, mutant);
        Client = new SearchedClient(this);
        Daemon = new SimulatedHolders(HasEnded, mutant.Holders);
        Group = new SearchedGroup(this, Daemon);
        StartServer();
        Group.Join();
        Server!.TakeOver();
        if (bounds.HasOrphan)
        {
            Group.LockFrom = Group.Running;
        }
        else
        {
            (Server.OpenSession().IsAttached, Client.Known) = (true, Group.Running);
        }

        Server.TakeEffects();
    }

    /// <summary>What may still happen.</summary>
    public ref RestartBounds Left => ref _left;

    public RestartMutant Mutant { get; }

    public SearchedClient Client { get; }

    public SimulatedHolders Daemon { get; }

    public SearchedGroup Group { get; }

    /// <summary>Null while no lockd runs.</summary>
    public SearchedServer? Server { get; private set; }

    public SearchedRecord? Grants { get; set; }

    public MemberRecord? MemberFile { get; set; }

    public bool WasRecordLost { get; private set; }

    /// <summary>A write of the member record has failed, which deletes it.</summary>
    public bool WasMemberFileLost { get; set; }

    /// <summary>The orphan has been recorded and guarded, and must last until it is purged.</summary>
    public bool IsOrphanPromised { get; private set; }

    public bool IsLockInUse => Client.Holds || IsOrphanPromised;

    public void ListSteps(List<RestartStep> steps)
    {
        Group.ListSteps(steps);
        if (Server is null)
        {
            steps.Add(new("the next lockd starts", StartServer));
        }

        Server?.ListSteps(steps);
        if (_left.HasOrphan)
        {
            ListStepsOfOrphan(steps);
        }
        else
        {
            Client.ListSteps(steps);
        }

        if (_left.LockdKills > 0 && Server is not null)
        {
            steps.Add(new("lockd is killed", KillServer, IsOwed: false));
        }

        if (_left.DaemonKills > 0)
        {
            steps.Add(new("clusterd is killed, and the next one starts", KillDaemon, IsOwed: false));
        }

        if (_left.LostRecords > 0 && Server is null && Grants is not null)
        {
            steps.Add(new("the record of grants is lost", LoseRecord, IsOwed: false));
        }
    }

    public void Take(RestartStep step)
    {
        step.Take();
        Server?.TakeEffects();
        IsOrphanPromised |= !_isPurged && Group.LockFrom == Group.Running
            && (MemberFile is { Orphans.Length: > 0 } || WasMemberFileLost)
            && Array.Exists(Daemon.Table.All, holder => holder.Key.IsGuard);
    }

    private void ListStepsOfOrphan(List<RestartStep> steps)
    {
        if (Server is { IsHandingOver: true, Core.IsFinal: true })
        {
            steps.Add(new("lockd exits", EndServer));
        }

        if (Server is null || Server.Member == MemberId.None)
        {
            return;
        }

        if (_left.Releases > 0 && Group.LockFrom is not null && !Server.IsHandingOver)
        {
            steps.Add(new("the orphan is purged", Purge, IsOwed: false));
        }

        if (_left.HandOvers > 0 && !Server.IsHandingOver)
        {
            steps.Add(new("lockd begins to hand over", Server.HandOver + (Action)(() => _left.HandOvers--), IsOwed: false));
        }

        if (_left.Expulsions > 0)
        {
            steps.Add(new("the member is expelled", Server.Expel + (Action)(() => _left.Expulsions--), IsOwed: false));
        }
    }

    private bool HasEnded(int process) => process == SearchedClient.Process.Id ? !Client.IsAlive : process != Server?.Process;

    private void StartServer() => Server = new SearchedServer(this, process: ++_servers);

    private void EndServer()
    {
        Server = null;
        Group.EndRunning();
    }

    // The calls that the daemon has not handled are lost. One that it reads later is like one that it handled before the kill.
    private void KillServer()
    {
        _left.LockdKills--;
        EndServer();
    }

    private void KillDaemon()
    {
        _left.DaemonKills--;
        Daemon.Restart();
        Server?.LoseAnswers();
    }

    private void LoseRecord()
    {
        _left.LostRecords--;
        (Grants, WasRecordLost) = (null, true);
    }

    private void Purge()
    {
        _left.Releases--;
        (Group.LockFrom, IsOrphanPromised, _isPurged) = (null, false, true);
        Server!.Core.OrphansChanged();
    }
}
