using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Restarts;

/// <summary>
/// The local group members, for the daemon's next start on the same boot. A member is written before its client learns of it,
/// unless the disk hangs. Nothing is synced: whatever loses the page cache also ends the members. A file that can't be written is
/// deleted, and the next daemon then joins as a new incarnation.
/// </summary>
internal sealed partial class MembershipFile(string dataDirectory, string bootId, ILogger logger)
{
    private const string Name = "memberships";

    private static readonly FileLimit s_limit = new("the list of local members", 64 << 20);
    private static readonly TimeSpan s_diskPatience = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(dataDirectory, Name);
    private readonly KeptNode _kept = new()
    {
        BootId = bootId,
        DataDirectory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(dataDirectory)),
        ProcessId = Environment.ProcessId,
        ProcessStart = ProcessIdentity.Of(Environment.ProcessId)?.StartTicks ?? 0,
    };

    private RestartPoint? _nextPoint;
    private byte[]? _unwritten;
    private Task<string?> _written = Task.FromResult<string?>(null);

    /// <summary>The members as last recorded.</summary>
    public IReadOnlyList<KeptMember> Members
    {
        get
        {
            lock (_gate)
            {
                return [.. _kept.Members.Select(member => member.Clone())];
            }
        }
    }

    /// <summary>What <see cref="TakeOver"/> has found, and removed from the file.</summary>
    public RestartPoint? Point { get; private set; }

    /// <summary>Takes over what the former daemon left. To be called once, with the data folder locked.</summary>
    /// <param name="keepsEnded">Whether a member counts whose process has ended: its holders may wait for a successor.</param>
    /// <returns>The incarnation to resume; none if there is nothing to keep, or it is of another boot or folder.</returns>
    public Incarnation TakeOver(Predicate<MemberId>? keepsEnded = null)
    {
        lock (_gate)
        {
            if (Read() is { } found && IsOwn(found)
                && (found.IsAnnounced || found.Services.Count > 0
                    || found.Members.Any(member => IsRunning(member) || keepsEnded?.Invoke(new(member.Member)) == true)))
            {
                (_kept.Incarnation, _kept.IsAnnounced) = (found.Incarnation, found.IsAnnounced);
                _kept.Members.AddRange(found.Members);
                _kept.Services.AddRange(found.Services);
                Point = found.Point is { } point
                    ? new(
                        new(point.Term), new(point.LastIndex), new(point.CommitIndex), new(point.ValidUntilNs),
                        TimeSpan.FromTicks(point.WaitTicks))
                    {
                        Turns = TurnsOf(point),
                    }
                    : null;
            }

            Point = Save() is null ? Point : null;
            return new Incarnation(_kept.Incarnation);
        }

        static bool IsRunning(KeptMember member) =>
            member.IsKernelHeld || !new ProcessIdentity(member.ProcessId, member.ProcessStart).HasEnded();
    }

    public void Add(MemberSession session, MemberSession.Stay stay)
    {
        lock (_gate)
        {
            // A join that is repeated, or whose incarnation was replaced while it was under way.
            if (stay.Incarnation.Value < _kept.Incarnation || (Find(stay.Member) is not null && !stay.Join.Adopts))
            {
                return;
            }

            Enter(stay.Incarnation);
            if (Find(stay.Member) is { } adopted)
            {
                _kept.Members.Remove(adopted);
            }

            _kept.Members.Add(new KeptMember
            {
                Member = stay.Member.Value,
                Client = session.Number,
                ProcessId = session.Process.Id,
                ProcessStart = session.Process.StartTicks,
                Join = stay.Join.ToByteString(),
                IsKernelHeld = stay.IsKernelHeld,
            });
            Save();
        }

        // Only this file tells the next daemon how long the member's locks stay in use after its exit (S3).
        if (stay.GraceAfterExit > TimeSpan.Zero)
        {
            Volatile.Read(ref _written).Wait();
        }
    }

    /// <summary>The session's members are another process now.</summary>
    public void NoteProcess(MemberSession session)
    {
        ProcessIdentity process = session.Process;
        foreach (MemberSession.Stay stay in session.Stays())
        {
            Change(stay.Member, kept => (kept.ProcessId, kept.ProcessStart) = (process.Id, process.StartTicks));
        }
    }

    /// <summary>The member has left, but is not out of its group before its holders have let go.</summary>
    public void MarkLeft(MemberId member) => Change(member, kept => kept.HasLeft = true);

    public void Remove(MemberId member) => Change(member, kept => _kept.Members.Remove(kept));

    /// <summary>A service outlives its supervisor, so the next daemon resumes the incarnation for it alone.</summary>
    public void NoteService(Incarnation incarnation, string service, bool mayHold)
    {
        lock (_gate)
        {
            if (incarnation.Value < _kept.Incarnation)
            {
                return;
            }

            Enter(incarnation);
            _kept.Services.Remove(service);
            if (mayHold)
            {
                _kept.Services.Add(service);
            }

            Save();
        }
    }

    /// <summary>Forgets what belongs to any other incarnation.</summary>
    public void RetainOnly(Func<Incarnation> present)
    {
        lock (_gate)
        {
            // Read under the lock: a member of a newer incarnation may be added at any moment.
            if (_kept.Incarnation != 0 && present() is var incarnation && incarnation.Value != _kept.Incarnation)
            {
                Enter(incarnation);
                Save();
            }
        }
    }

    /// <summary>Records whether the next daemon is to resume the incarnation even if it has no members.</summary>
    /// <returns>Why the file can't be written; null if it was.</returns>
    public string? Announce(Incarnation incarnation, bool isAnnounced)
    {
        lock (_gate)
        {
            if (incarnation.Value < _kept.Incarnation)
            {
                return "the incarnation has ended";
            }

            Enter(incarnation);
            _kept.IsAnnounced = isAnnounced;
            return Save();
        }
    }

    /// <summary>To be called once the core has stopped, with the data folder still locked.</summary>
    public void Leave(RestartPoint? point)
    {
        lock (_gate)
        {
            RestartPoint? unwritten = Interlocked.Exchange(ref _nextPoint, null);
            Keep(point is not null && _kept.IsAnnounced ? point : unwritten);
        }
    }

    /// <summary>Never blocks its caller. The point replaces one that still waits for the disk.</summary>
    public Task StoreAsync(RestartPoint point) =>
        Interlocked.Exchange(ref _nextPoint, point) is null ? Task.Run(KeepNext) : Task.CompletedTask;

    [LoggerMessage(1100, LogLevel.Warning, "Can't write {Path}: {Problem}; a restart of clusterd would lose this node's locks")]
    private static partial void LogNotWritten(ILogger logger, string path, string problem);

    private static KeptTurns KeptOf(TurnBinding turns) => new()
    {
        Terms = Wire.PeerCodec.TermsOf(turns.Schedule),
        EarliestNs = turns.Earliest.Nanoseconds,
        LatestNs = turns.Latest.Nanoseconds,
    };

    private static TurnBinding[] TurnsOf(KeptPoint point)
    {
        TurnBinding[] turns =
        [
            .. point.Turns.Select(
                each => new TurnBinding(Wire.PeerCodec.ScheduleOf(each.Terms), new(each.EarliestNs), new(each.LatestNs))),
        ];
        return Array.TrueForAll(turns, each => each.Schedule.IsValid) ? turns : [];
    }

    /// <summary>A daemon that has executed itself again is the same process; any other must have ended.</summary>
    private bool IsOwn(KeptNode found) =>
        (found.BootId, found.DataDirectory) == (_kept.BootId, _kept.DataDirectory)
        && ((found.ProcessId, found.ProcessStart) == (_kept.ProcessId, _kept.ProcessStart)
            || new ProcessIdentity(found.ProcessId, found.ProcessStart).HasEnded());

    private void KeepNext()
    {
        lock (_gate)
        {
            Keep(Interlocked.Exchange(ref _nextPoint, null));
        }
    }

    private void Keep(RestartPoint? point)
    {
        if (point is not null)
        {
            _kept.Point = new KeptPoint
            {
                Term = point.Term.Value,
                LastIndex = point.LastIndex.Value,
                CommitIndex = point.CommitIndex.Value,
                ValidUntilNs = point.ValidUntil.Nanoseconds,
                WaitTicks = point.Wait.Ticks,
                Turns = { point.Turns.Select(KeptOf) },
            };
            Save();
        }
    }

    private KeptMember? Find(MemberId member) => _kept.Members.FirstOrDefault(kept => kept.Member == member.Value);

    private void Enter(Incarnation incarnation)
    {
        if (incarnation.Value != _kept.Incarnation)
        {
            (_kept.Incarnation, _kept.IsAnnounced) = (incarnation.Value, false);
            _kept.Members.Clear();
            _kept.Services.Clear();
        }
    }

    private void Change(MemberId member, Action<KeptMember> change)
    {
        lock (_gate)
        {
            if (Find(member) is { } kept)
            {
                change(kept);
                Save();
            }
        }
    }

    private KeptNode? Read() => BestEffort.Read(() =>
    {
        // A power cut may leave anything in a file that was not synced; the parser then throws an IOException.
        using FileStream? file = File.Exists(_path) ? BoundedFile.Open(_path, s_limit) : null;
        return file is null ? null : KeptNode.Parser.ParseFrom(file);
    });

    /// <summary>
    /// A hung disk must not hold up a join, a leave or a claim that the cluster has committed and waits for (L7). So the caller
    /// waits only briefly, and the newest content follows when the disk works.
    /// </summary>
    private string? Save()
    {
        bool isBehind = !_written.IsCompleted;
        if (Interlocked.Exchange(ref _unwritten, _kept.Incarnation == 0 ? [] : _kept.ToByteArray()) is null)
        {
            _written = _written.ContinueWith(
                _ => Write(Interlocked.Exchange(ref _unwritten, null)!),
                CancellationToken.None,
                TaskContinuationOptions.LongRunning,
                TaskScheduler.Default);
        }

        return !isBehind && _written.Wait(s_diskPatience) ? _written.Result : "the disk does not complete writes";
    }

    private string? Write(byte[] content)
    {
        try
        {
            if (content.Length == 0)
            {
                File.Delete(_path);
                return null;
            }

            AtomicFile.Write(_path, content, Durability.Unsynced);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotWritten(logger, _path, e.Message);
            TryDelete();
            return e.Message;
        }
    }

    // An outdated file is safe: a member that it lacks stays in its group until its process has ended.
    private void TryDelete() => BestEffort.Change(() => File.Delete(_path));
}
