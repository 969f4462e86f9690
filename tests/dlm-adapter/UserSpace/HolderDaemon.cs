using System.Threading.Channels;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Holder = Cluster.Client.HolderProcess;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A fake node's daemon that tracks holders: a member that leaves stays in its group until all are released.</summary>
internal sealed class HolderDaemon(IMembershipClient inner) : IMembershipClient
{
    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Member> _members = [];
    private readonly List<string> _calls = [];

    /// <summary>Registrations are answered when this has ended, and as it has.</summary>
    public Task Registering { get; set; } = Task.CompletedTask;

    /// <summary>Releases are answered when this has ended.</summary>
    public Task Releasing { get; set; } = Task.CompletedTask;

    /// <summary>Joins wait for this.</summary>
    public Task Joining { get; set; } = Task.CompletedTask;

    /// <summary>How many of the next releases are refused.</summary>
    public int ReleasesToFail { get; set; }

    /// <summary>False: the cluster is below feature level 12.</summary>
    public bool TracksOrigins { get; set; } = true;

    public uint FeatureLevel { get; set; } = FeatureLevels.Understood;

    /// <summary>False: it refuses idle marks, as release 0.8.0 does.</summary>
    public bool TakesMarks { get; set; }

    /// <summary>The mark that was named last.</summary>
    public IdleMark? Mark { get; private set; }

    public HolderPolicy? Policy { get; private set; }

    /// <summary>The calls about holders so far: add, evict and release, with spaces between them.</summary>
    public string Calls => Locked(() => string.Join(' ', _calls));

    public int Holders => Locked(() => _members.Values.Sum(member => member.Processes.Count));

    /// <summary>The groups that wait for holders of a member that has left.</summary>
    public string[] Waiting { get; private set; } = [];

    public ILease Lease => inner.Lease;

    public MembershipSnapshot Current => inner.Current;

    public IAsyncEnumerable<MembershipSnapshot> SnapshotsAsync(CancellationToken cancellation) =>
        inner.SnapshotsAsync(cancellation);

    public IAsyncEnumerable<ClusterEvent> WatchAsync(EventPosition after, CancellationToken cancellation) =>
        inner.WatchAsync(after, cancellation);

    public async Task<IGroupMembership> JoinGroupAsync(GroupJoinOptions options, CancellationToken cancellation)
    {
        await Joining.WaitAsync(cancellation);
        Policy = options.Holders;
        Member member = new(this, await inner.JoinGroupAsync(options, cancellation));
        return Locked(() => _members[member.Id] = member);
    }

    public Task ReleaseHolderAsync(MemberId member, Holder process, CancellationToken cancellation) => Locked(() =>
    {
        _calls.Add("release");
        if (ReleasesToFail-- > 0)
        {
            return Task.FromException(new MembershipException("the disk is full"));
        }

        if (member.Value == 0)
        {
            return Task.CompletedTask; // An heir's report.
        }

        _members[member].Processes.Remove(process);
        return Task.WhenAll(_members[member].LeaveIfFreeAsync(), Releasing);
    });

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private T Locked<T>(Func<T> action)
    {
        lock (_gate)
        {
            return action();
        }
    }

    private sealed class Member(HolderDaemon daemon, IGroupMembership inner) : IGroupMembership, IIdleMarking
    {
        private bool _isLeaving;

        public HashSet<Holder> Processes { get; } = [];

        public string Group => inner.Group;

        public MemberId Id => inner.Id;

        public ChannelReader<GroupChange> Changes => inner.Changes;

        public bool TracksHolders => true;

        public bool TracksOrigins => daemon.TracksOrigins;

        public uint FeatureLevel => daemon.FeatureLevel;

        public Task AddHolderAsync(Holder process, CancellationToken cancellation) => daemon.Locked(() =>
        {
            daemon._calls.Add("add");
            if (_isLeaving)
            {
                return Task.FromException(new MembershipException($"member {Id.Value} can't take a holder: it has ended"));
            }

            Processes.Add(process);
            return daemon.Registering.WaitAsync(cancellation);
        });

        public Task MarkIdleAsync(Holder holder, IdleMark mark, CancellationToken cancellation)
        {
            daemon.Mark = mark;
            return daemon.TakesMarks ? Task.CompletedTask : Task.FromException(new MembershipException("unknown change"));
        }

        public Task EvictHolderAsync(Holder process, CancellationToken cancellation) => daemon.Locked(() =>
        {
            daemon._calls.Add("evict");
            return Task.CompletedTask;
        });

        public Task AcknowledgeAsync(Generation generation, CancellationToken cancellation) =>
            inner.AcknowledgeAsync(generation, cancellation);

        public Task LeaveAsync(CancellationToken cancellation) => daemon.Locked(() =>
        {
            _isLeaving = true;
            return LeaveIfFreeAsync();
        });

        public Task LeaveIfFreeAsync()
        {
            daemon.Waiting =
                [.. daemon._members.Values.Where(each => each._isLeaving && each.Processes.Count > 0).Select(each => each.Group)];

            // The daemon starts no generation while it waits for a holder, so a later departure is named only after that too.
            return daemon.Waiting.Contains(Group) ? Task.CompletedTask : Task.WhenAll(
                [.. daemon._members.Values.Where(each => each._isLeaving && each.Group == Group).Select(each => each.GoAsync())]);
        }

        public async ValueTask DisposeAsync() => await LeaveAsync(CancellationToken.None);

        private Task GoAsync() => inner.LeaveAsync(CancellationToken.None);
    }
}
