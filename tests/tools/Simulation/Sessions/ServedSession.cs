using Cluster.Locks;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Simulation.Sessions;

/// <summary>One client's locks in one server. It writes the record at the moments that <see cref="GrantRecord"/> names.</summary>
internal sealed class ServedSession(LockServer server, LockClient client, RecordedSession recorded)
{
    private readonly SortedDictionary<ulong, ServedLock> _locks = [];
    private HolderTicket? _inDoubt;
    private HolderTicket? _ticket;

    public LockServer Server => server;

    public LockClient Client => client;

    public RecordedSession Recorded => recorded;

    private UserLocks Users => server.Users;

    private Registrations Registrations => server.Succession.Registrations;

    private Registration Name => new(server.Self, client.Process);

    public void Restore()
    {
        server.Member.Step(_ =>
        {
            foreach ((int slot, RecordedLock entry) in server.Record.Place(recorded))
            {
                ServedLock added = _locks[entry.Number] = new(this, entry.Number) { Slot = slot, Operations = entry.Operations };
                server.Record.Restore(Users, added, parent: null, entry, recorded.Protector);
            }
        });
        _inDoubt = server.Succession.Protect(recorded, Name, tracksOrigins: true);
    }

    /// <summary>Before a replay or a request. False until the daemon has registered the client.</summary>
    public bool TryRegister()
    {
        if (_inDoubt is { IsRegistered: false })
        {
            return false;
        }

        client.Welcomed(server.Self);
        if (!(_ticket ??= Registrations.Take(Name, server.Record)).IsRegistered)
        {
            return false;
        }

        if (_inDoubt is not null)
        {
            Registrations.Supersede(_inDoubt, _ticket, recorded.Name);
            (recorded.FormerName, recorded.Name, _inDoubt) = (recorded.Name, client.NameAt(server.Self), null);
            server.Record.Save(recorded);
        }

        Registrations.Wake(_ticket);
        return true;
    }

    public void MarkIfIdle()
    {
        if (_locks.Count == 0 && _ticket is { IsRegistered: true } idle && !Registrations.TryKeepIdle(idle, NewMark))
        {
            Registrations.Return(idle);
            _ticket = null;
        }

        static IIdleMark NewMark() => new SimulatedMark();
    }

    /// <summary>Makes up for the messages that were lost. False if the client holds a lock that the record lacked.</summary>
    public bool TryResume()
    {
        if (client.Locks.Exists(entry => entry.IsHeld && !_locks.ContainsKey(entry.Id.Number)))
        {
            return false;
        }

        Array.ForEach([.. _locks.Keys.Except(client.Locks.Select(entry => entry.Id.Number))], Release);
        foreach (UserLock entry in client.Locks.Where(each => each.IsAsking))
        {
            if (_locks.GetValueOrDefault(entry.Id.Number) is not { } known || known.Operations != entry.Operation)
            {
                Ask(entry);
            }
            else if (known.State == HostedLockState.Held)
            {
                known.Answer ??= (null, known.Held!.Value);
            }

            if (entry.CancelTried)
            {
                Cancel(entry);
            }
        }

        return true;
    }

    /// <summary>Carries out the request or conversion that the entry waits for.</summary>
    public void Ask(UserLock entry)
    {
        ulong number = entry.Id.Number;
        if (_locks.TryGetValue(number, out ServedLock? held))
        {
            held.Operations = entry.Operation;
            held.Write(entry.Operation, new RecordedConversion(entry.Asked, entry.Flags, default, default));
            server.Member.Step(_ => Users.Convert(held, entry.Asked, entry.Flags, terms: default, value: default));
            return;
        }

        ServedLock asked = _locks[number] = new(this, number) { Operations = entry.Operation };
        ResourceName resource = ResourceName.Create(entry.Resource);
        if (Users.Unrecorded.CanGrant(resource, entry.Asked, entry.Flags, terms: default) && server.Member.HoldsLease)
        {
            Users.Unrecorded.Grant(asked, resource, entry.Asked, owner: null);
            asked.OnGranted(asked.Held!.Value);
        }
        else
        {
            server.Member.Step(_ => Users.Request(asked, resource, entry.Asked, entry.Flags, terms: default, parent: null));
        }
    }

    public (LockFailure? Failure, LockGrant Held)? TakeAnswer(UserLock entry)
    {
        ServedLock asked = _locks[entry.Id.Number];
        (var answer, asked.Answer) = (asked.Answer, null);
        if (!asked.Exists)
        {
            _locks.Remove(entry.Id.Number);
        }

        return answer;
    }

    public void Cancel(UserLock entry) => server.Member.Step(_ => Users.Cancel(_locks[entry.Id.Number]));

    public void Release(ulong number)
    {
        ServedLock held = _locks[number];
        _locks.Remove(number);
        server.Record.Erase(held.Slot);
        if (!Users.Unrecorded.TryRelease(held))
        {
            server.Member.Step(_ => Users.Release(held));
        }
    }

    /// <summary>The client has exited. False while a registration is under way.</summary>
    public bool TryEnd()
    {
        HolderTicket[] tickets = [.. new[] { _inDoubt, _ticket }.OfType<HolderTicket>()];
        if (Array.Exists(tickets, ticket => !ticket.IsAnswered))
        {
            return false;
        }

        server.Record.End(recorded);
        Array.ForEach([.. _locks.Keys], Release);
        Array.ForEach(tickets, Registrations.Return);
        return true;
    }
}
