using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The <see cref="GrantRecord"/> of one lock space, in its file.</summary>
internal sealed class SpaceRecord(string name, GrantFile file, GrantRecord grants, Lock gate)
{
    /// <summary>The feature level of release 0.10.0; see <see cref="GrantRecord.WritesBriefly"/>.</summary>
    public const uint BriefLevel = 14;

    public string Name => name;

    /// <summary>Guards <see cref="Grants"/> and its sessions. It is the gate of the <see cref="SuccessionHost"/>.</summary>
    public Lock Gate { get; } = gate;

    public GrantRecord Grants => grants;

    /// <summary>Ends when the former lockd's clients have had their time to stop; see <see cref="LostLocks"/>.</summary>
    public required Task Grace { get; init; }

    public RecordedSession[] Unplaced => Read(static each => each.Unplaced.ToArray());

    public static RecordedProcess ToRecorded(HolderProcess holder) =>
        new(holder.Id, holder.StartTicks, holder.HeirStartTicks, holder.Origin);

    public static ProcessIdentity IdentityOf(RecordedProcess process) => new(process.Id, process.StartTicks);

    public void Erase(int slot)
    {
        lock (Gate)
        {
            grants.Erase(slot);
        }
    }

    public T Read<T>(Func<GrantRecord, T> read)
    {
        lock (Gate)
        {
            return read(grants);
        }
    }

    public void Change(Action<GrantRecord> change)
    {
        lock (Gate)
        {
            change(grants);
        }
    }

    /// <inheritdoc cref="GrantRecord.Close"/>
    public void Close()
    {
        lock (Gate)
        {
            grants.Close();
            file.Dispose();
        }
    }
}
