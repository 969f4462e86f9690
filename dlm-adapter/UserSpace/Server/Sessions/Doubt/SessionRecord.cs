using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Writes one session's part of its lock space's record. Called under the space's gate.</summary>
internal sealed class SessionRecord(SpaceRecord record, RecordedSession entry)
{
    private bool _isEnded;

    public RecordedSession Entry => entry;

    public bool IsWhole => record.Grants.IsWhole;

    public static SessionName NameOf(Resume? named) => named is null ? default : new(new(named.Member), named.Session);

    /// <summary>Null where nothing is recorded; the leases of a client off the node end by themselves.</summary>
    public static SessionRecord? Open(Session session, SpaceRecord? record)
    {
        if (record is null || session.Client.RemoteName is not null)
        {
            return null;
        }

        RecordedSession entry = record.Read(each => each.NewSession(session.Name, SpaceRecord.ToRecorded(session.Client.Holder)));
        (entry.FormerName, entry.Key, entry.Traits) = (NameOf(session.Former), session.Key, session.Traits);
        return new SessionRecord(record, entry);
    }

    /// <summary>Before the client learns what the lock holds, and before the core gets its conversion.</summary>
    public void Write(SessionLock held, uint operations, ConvertLock? conversion = null)
    {
        if (_isEnded)
        {
            return; // Releasing its locks may complete a conversion, which must not bring the session back.
        }

        LockGrant grant = held.Held!.Value;
        LockSpaceHost space = held.Session.Space;
        RecordedLock written = new(held.Number, held.Resource, grant)
        {
            Parent = (held.Parent as SessionLock)?.Number ?? 0,
            ValueSequence = grant.Value.IsNone ? 0 : space.Replay.ValueSequenceOf(held),
            Operations = operations,
            Owner = held.OwnerName is { Length: <= WaitTerms.MaxOwnerLength } owner ? owner : null,
            IsPersistent = held.IsPersistent,
            IsAdoption = held.IsAdoption,
            HasNoticeTimeout = held.HasNoticeTimeout,
            Conversion = conversion is null ? null : ToRecorded(conversion, space.ValueBlockSize),
        };
        lock (record.Gate)
        {
            held.Slot = record.Grants.Write(entry, held.Slot, written);
            if (entry.Slot == 0 && held.Session.WasAttached) // The locks of a replay count all at once.
            {
                record.Grants.Save(entry);
            }
        }
    }

    /// <summary>Before the lock is released.</summary>
    public void Erase(SessionLock released)
    {
        record.Erase(released.Slot);
        (released.Slot, released.IsForgotten) = (0, true);
    }

    /// <summary>Before the client is sent Replayed, from which on it may use the session's new name.</summary>
    public void NoteReplay(Session session) => record.Change(grants =>
    {
        (entry.Name, entry.FormerName) = (session.Name, NameOf(session.Former));
        grants.Save(entry);
    });

    /// <inheritdoc cref="GrantRecord.End"/>
    public void End()
    {
        _isEnded = true;
        record.Change(grants => grants.End(entry));
    }

    // The core refuses to write a value of another size, as it does none.
    private static RecordedConversion ToRecorded(ConvertLock request, int valueSize) => new(
        request.Mode.ToLockMode(),
        (LockFlags)request.Flags,
        Session.TermsOf(request.Deadlock, owner: null),
        request.Value.Length == valueSize ? ValueContents.Copy(request.Value.Span) : default);
}
