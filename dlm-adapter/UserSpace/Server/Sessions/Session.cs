using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// One client's locks in one lock space. Its messages are handled one after the other on the reading loop; answers are queued
/// under the space's gate and never block it.
/// </summary>
internal sealed partial class Session(ulong number, ClientProcess client, ServedSpace space, ClientLimits limits)
{
    // Written by the reading loop, and by the space when a request ends ungranted.
    private readonly SessionLocks _locks = new();

    // At least those with a request or conversion in flight. Under the space's gate.
    private readonly HashSet<SessionLock> _asking = [];

    // Of the locks without an owner's name, and the latest with one. Under the space's gate.
    private LockOwner? _nameless;
    private LockOwner? _named;
    private bool _goodbye;

    public ulong Number { get; } = number;

    public ClientProcess Client => client;

    public ProcessIdentity Process => client.Identity;

    public LockSpaceHost Space => space.Host;

    public ServedSpace Served => space;

    public IEnumerable<SessionLock> AllLocks => _locks.Values;

    /// <summary>What a child that has inherited the connection is told.</summary>
    public string ProcessEnded => $"process {Process.Id}, which opened this session, has ended; a child must open its own";

    /// <summary>Locks held and requests in flight.</summary>
    public int Locks => _locks.Count;

    /// <inheritdoc cref="SessionLocks.Visited"/>
    public long LocksVisited => _locks.Visited;

    /// <summary>Whether the client has any lock, and not only asks for some.</summary>
    public bool HoldsAny => _locks.Any(IsHeld);

    /// <summary>Locks held.</summary>
    public int Held => _locks.Count(IsHeld);

    public static ServerMessage ToFailed(ulong number, LockFailure failure, string text, Held? held = null) => new()
    {
        Failed = new Failed
        {
            Lock = number,
            Failure = failure.ToWire(),
            IsRefused = failure == LockFailure.Refused,
            Text = LockdProtocol.Cut(text),
            Held = held,
        },
    };

    /// <summary>Serves the client until the connection ends.</summary>
    public async Task<SessionEnd> RunAsync(IClientLink link)
    {
        string reason = await link.ReadAllAsync(EnterAndHandleAsync).ConfigureAwait(false);
        return new SessionEnd(_goodbye || IsDismissed, _goodbye ? "goodbye" : IsDismissed ? "dismissed" : reason);
    }

    public void NoteAnswered(SessionLock answered)
    {
        if (_asking.Count > 0) // An object's first hash code costs as much as the rest of a removal.
        {
            _asking.Remove(answered);
        }
    }

    public SessionLock? Forget(ulong lockNumber)
    {
        if (_locks.TryRemove(lockNumber, out SessionLock? removed))
        {
            NoteAnswered(removed);
            Record?.Erase(removed);
            client.CountLocks(-1);
        }

        return removed;
    }

    /// <summary>The client acts on nothing any more: others may have what it held, unless it was to outlive the client.</summary>
    /// <returns>How many became orphans.</returns>
    public async Task<int> ReleaseAllAsync()
    {
        int orphans = 0;
        await new SlicedRelease(space, _locks, Release).RunAsync(Close, isUrgent: () => _hasHolderTimeout).ConfigureAwait(false);
        return orphans;

        void Close(SessionLock[] persistent)
        {
            MarkEnded("the session is closed");
            Record?.End();
            space.Lost.Remove(_lost!);
            GiveUpRequests();
            if (!_isInDoubt)
            {
                Space.Users.Orphans.Expect(persistent, Process.Id); // In one step with the end of the record.
            }
        }

        void Release(SessionLock held)
        {
            orphans += LetGo(held) ? 1 : 0;
            Forget(held.Number);
        }
    }

    /// <summary>
    /// The session has ended but the process may live, so what waits is given up. What is held stays, in the mode held: a
    /// conversion that waits would hold up all who come after it. Under the gate.
    /// </summary>
    private void GiveUpRequests()
    {
        // Looked at before anything is given up, which may grant another of them: the client would not know that it has it.
        foreach (SessionLock asked in _asking.Where(each => !IsHeld(each)).ToArray())
        {
            Space.Release(asked);
            Forget(asked.Number);
        }

        foreach (SessionLock held in _asking.ToArray())
        {
            Space.Cancel(held);
        }
    }

    private void NoteIfAsking(SessionLock asked)
    {
        if (asked.State is not (HostedLockState.Held or HostedLockState.Gone))
        {
            _asking.Add(asked);
        }
    }

    private static bool IsHeld(SessionLock each) => each.State is HostedLockState.Held or HostedLockState.Converting;

    public static WaitTerms TermsOf(DeadlockTerms? terms, string? owner) => new(owner, terms?.Priority ?? 0, terms.ToInterval());

    private LockOwner OwnerOf(string? name) => string.IsNullOrEmpty(name) ? _nameless ??= new(this, name: null)
        : name == _named?.Name ? _named
        : _named = new(this, name);

    private bool Handle(ClientMessage message)
    {
        switch (message.KindCase)
        {
            case ClientMessage.KindOneofCase.ConvertLock:
                HandleConvert(message.ConvertLock);
                return true;
            case ClientMessage.KindOneofCase.ReleaseLock:
                HandleRelease(message.ReleaseLock);
                return true;
            case ClientMessage.KindOneofCase.CancelConversion:
                if (_locks.TryGetValue(message.CancelConversion.Lock, out SessionLock? canceled))
                {
                    Space.Cancel(canceled);
                }

                return true;
            case ClientMessage.KindOneofCase.GetStatus:
                Send(new ServerMessage { Status = Space.GetStatus().ToWire(message.GetStatus.Request) });
                return true;
            case ClientMessage.KindOneofCase.TakeGlimpse or ClientMessage.KindOneofCase.PresentValue:
            case ClientMessage.KindOneofCase.RenewCached or ClientMessage.KindOneofCase.ReportProgress:
                Inquiries.Handle(message);
                return true;
            case ClientMessage.KindOneofCase.GetOrphans:
                OrphanListing.Send(this, message.GetOrphans.Request);
                return true;
            case ClientMessage.KindOneofCase.Goodbye:
                _goodbye = true;
                return false;
            case ClientMessage.KindOneofCase.Detach:
                return false;
            default:
                throw new InvalidDataException(
                    $"a message of kind {message.KindCase} is not expected here; the client may be newer than lockd");
        }
    }

    // Under the gate, with a ticket.
    private void HandleTake(TakeLock request, bool isReplay = false)
    {
        LockMode mode = request.Mode.ToLockMode();
        if (!ResourceName.TryCreate(request.Resource, out ResourceName resource))
        {
            Send(ToFailed(request.Lock, LockFailure.Invalid, "a resource's name is 1 to 64 bytes of UTF-8"));
            return;
        }

        RangeTerms? range = request.Range.ToTerms(Number, Process.Id);
        if (range is not null && RangeTerms.FindFault(range.Range, (LockFlags)request.Flags) is { } fault)
        {
            Send(ToFailed(request.Lock, LockFailure.Invalid, fault));
            return;
        }

        SessionLock? parent = null;
        if (request.Parent != 0 && !_locks.TryGetValue(request.Parent, out parent))
        {
            Send(ToFailed(request.Lock, LockFailure.Invalid, $"this session holds no lock {request.Parent} to use as the parent"));
            return;
        }

        if (limits.RefusalOfLock(client, isAdoption: ((LockFlags)request.Flags & LockFlags.Orphan) != 0, isReplay) is { } refusal
            && !_locks.ContainsKey(request.Lock))
        {
            Send(ToFailed(request.Lock, LockFailure.Refused, refusal));
            return;
        }

        SessionLock added = new(OwnerOf(request.Owner), request.Lock)
        {
            FormerProcess = request.FormerProcess,
            IsAdoption = ((LockFlags)request.Flags & LockFlags.Orphan) != 0,
            Asked = range is null ? mode : LockMode.NL,
            HasNoticeTimeout = !request.NoNoticeTimeout,
        };
        if (!_locks.TryAdd(added))
        {
            throw new InvalidDataException($"lock number {request.Lock} is in use in this session; each lock needs a number of its own");
        }

        client.CountLocks(1);
        LockFlags flags = (LockFlags)request.Flags;
        if (Traits == SessionTraits.None)
        {
            flags |= LostLocks.Yield(this, parent, resource, mode, flags, range);
        }

        WaitTerms terms = TermsOf(request.Deadlock, added.Owner) with { Range = range };
        Space.Request(added, resource, mode, flags, terms, parent);
        NoteIfAsking(added);
    }

    private void HandleRelease(ReleaseLock request)
    {
        LockFlags flags = (LockFlags)request.Flags;
        ValueContents value = ValueOf(request.Value);
        if (flags == LockFlags.Persistent)
        {
            lock (Space.Gate) // At no moment is it neither this session's nor an orphan: lockd could leave.
            {
                if (ForgetForRelease(request.Lock) is { } left)
                {
                    SessionLock[] below = left.ListLocksBelow();
                    Space.Abandon(left, Process.Id, client.User!.CountLocks);
                    ForgetReleased(below);
                }
            }

            return;
        }

        if ((flags & ~(LockFlags.ValBlk | LockFlags.IvValBlk)) != 0 || (flags == LockFlags.ValBlk && value.Length != Space.ValueBlockSize))
        {
            throw new InvalidDataException(
                $"lock {request.Lock} was to be released with the flags {flags} and {value.Length} bytes for the value block, which has {Space.ValueBlockSize}");
        }

        lock (Space.Gate) // As above: the value block must be written before lockd may leave.
        {
            if (ForgetForRelease(request.Lock) is { } released)
            {
                SessionLock[] below = released.ListLocksBelow();
                Space.Release(released, flags, value);
                ForgetReleased(below);
            }
        }
    }

    // After the loss a client lets its user release a parent before the sub-locks, which the user may still act on.
    private SessionLock? ForgetForRelease(ulong lockNumber) =>
        _isEnded && _locks.GetValueOrDefault(lockNumber)?.SubLocks is { Count: > 0 } ? null : Forget(lockNumber);

    // Sub-locks went with their parent.
    private void ForgetReleased(SessionLock[] below)
    {
        foreach (SessionLock held in below)
        {
            if (held.State == HostedLockState.Gone)
            {
                Forget(held.Number);
            }
        }
    }

    private static ValueContents ValueOf(Google.Protobuf.ByteString bytes) => ValueContents.Copy(bytes.Span);

    private void HandleConvert(ConvertLock request)
    {
        LockMode mode = request.Mode.ToLockMode();
        lock (Space.Gate)
        {
            if (_isEnded)
            {
                return;
            }

            if (!_locks.TryGetValue(request.Lock, out SessionLock? held))
            {
                Send(ToFailed(request.Lock, LockFailure.NotFound, "this session holds no such lock"));
                return;
            }

            held.Operations++;
            if (held.State == HostedLockState.Held)
            {
                if (Traits == SessionTraits.None)
                {
                    _ = LostLocks.Yield(this, held.Parent, held.Resource, mode, (LockFlags)request.Flags, held.Held?.Range);
                }

                Record?.Write(held, held.Operations, request);
            }

            WaitTerms terms = TermsOf(request.Deadlock, owner: null);
            if (!Space.Convert(held, mode, (LockFlags)request.Flags, terms, ValueOf(request.Value)))
            {
                throw new InvalidDataException($"lock {request.Lock} can't be converted while an operation on it is in flight; wait for that or cancel it");
            }

            NoteIfAsking(held);
        }
    }
}
