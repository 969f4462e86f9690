using Cluster.Locks;
using Cluster.Locks.Hosting;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>A client's lock in a server. Its answer waits here until the client reads it, and dies with the server.</summary>
internal sealed class ServedLock(ServedSession session, ulong number) : HostedLock
{
    /// <summary>Where it is in the record.</summary>
    public int Slot { get; set; }

    public uint Operations { get; set; }

    public (LockFailure? Failure, LockGrant Held)? Answer { get; set; }

    public void Write(uint operations, RecordedConversion? conversion = null)
    {
        RecordedLock entry = new(number, Resource, Held!.Value) { Operations = operations, Conversion = conversion };
        Slot = session.Server.Record.Write(session.Recorded, Slot, entry);
    }

    protected internal override void OnGranted(LockGrant held)
    {
        session.Server.Space.RequireLease(session.Server.Member);
        Write(Operations);
        Answer = (null, held);
    }

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held)
    {
        if (held is not null)
        {
            Write(Operations - 1);
        }

        Answer = (failure, held ?? default);
    }

    // Its clients release their locks when they are done, not when they are asked to.
    protected internal override void OnBlocking(LockMode mode)
    {
    }

    protected internal override void OnLost(string reason)
    {
        if (!session.Server.Users.IsEnded && session.Client.Locks.Exists(entry => entry.Id.Number == number))
        {
            throw new ViolationException("S3", $"{session.Client} is alive and has released nothing, but {reason}");
        }
    }
}
