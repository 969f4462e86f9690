using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Turns this node's readings of fence devices into the replicated record that <see cref="TrustRules"/> judges. Observations
/// count here at once, before they are committed: one of two nodes must fence without a quorum, and a cluster with older
/// builds can't record them at all.
/// </summary>
internal sealed class DeviceWitness(NodeId self, ClusterState state, Listener listener, MembershipMutations mutations) : IDuty
{
    /// <summary>
    /// How long a machine may run on after its power is cut: a reading in that moment says nothing against the device.
    /// </summary>
    private static readonly TimeSpan s_holdUp = TimeSpan.FromMilliseconds(250);

    private readonly List<DeviceNote> _notes = [];
    private readonly List<(ReadingStart Start, MonotonicTime At, DeviceStanding IfHeard)> _offReadings = [];
    private readonly Dictionary<(uint Node, string Device), ulong> _doubtedAt = [];
    private readonly BatchedNotes _batched = new(self, state);
    private List<DeviceNote> _sent = [];
    private ulong _request;
    private ulong _doubts;

    bool IDuty.IsIdle => _offReadings.Count == 0;

    public ReadingStart? Begin(DeviceKey device, string target) => state.FindNode(target) is not { } node
        ? null
        : new(
            device,
            node.Id,
            node.Incarnation,
            state.AppliedIndex,
            MustBeOn: node.State == NodeLifeState.Up && !state.LacksUnfencing(node, device))
        {
            Doubts = _doubts,
            WasSuspect = node.IsSuspect,
            AwaitsUnfencing = node is { State: NodeLifeState.Up, AwaitsUnfencing: true },
        };

    /// <summary>A probe read "on" for every supply, or "off" for at least one.</summary>
    public void Probed(ReadingStart start, bool isOn, MonotonicTime now)
    {
        if (!start.MustBeOn)
        {
            return;
        }

        // A node that has just lost its power is still a member. Only one that answers contradicts the device.
        bool isListening = _offReadings.Exists(each => IsSamePath(each.Start, start));
        if (Mutants.IsOn(mutations, MembershipMutations.IgnoreOffWhileRunning) && !isOn)
        {
            return;
        }

        if (isOn)
        {
            Note(start, DeviceStanding.StandingSeenOn, hasLease: IsMember(start) && !state.FindNode(start.Target)!.IsSuspect);
        }
        else if (!isListening)
        {
            _offReadings.Add((start, now, DeviceStanding.StandingOffWhileRunning));
        }
    }

    /// <summary>
    /// A silence has ended. If the node is still a member although its devices reported it off, they are disproved once it
    /// answers. Its return alone does not show that: the message may have left just before the power failed.
    /// </summary>
    public void Verify(StopSign? sign, MonotonicTime now)
    {
        if (sign is not { IsCrash: false })
        {
            return;
        }

        foreach (SignDevice device in sign.Devices)
        {
            ReadingStart start = new(
                DeviceKey.Of(device), new(sign.Node), new(sign.Incarnation), state.AppliedIndex, MustBeOn: true);
            if (IsMember(start))
            {
                _offReadings.Add((start, now, DeviceStanding.StandingDisproved));
            }
        }
    }

    /// <summary>Records an observation, unless it changes nothing.</summary>
    /// <returns>The note; null if there is nothing to record.</returns>
    public DeviceNote? Note(ReadingStart start, DeviceStanding standing, bool hasLease)
    {
        if (state.FindNode(start.Target) is not { } node)
        {
            return null;
        }

        if (standing != DeviceStanding.StandingSeenOn)
        {
            _doubtedAt[(node.Id.Value, start.Device.Name)] = ++_doubts;
        }
        else if (start.Doubts < _doubtedAt.GetValueOrDefault((node.Id.Value, start.Device.Name)))
        {
            return null;
        }

        DeviceNote note = new()
        {
            Target = start.Target.Value,
            TargetIncarnation = start.Incarnation.Value,
            Device = start.Device.Name,
            IsOfFile = start.Device.IsOfFile,
            Version = start.Device.Version,
            Standing = standing,
            HasLease = hasLease,
            AsOf = start.AsOf.Value,
            IsForIncarnation = start.IsFabric
                && (start.Device.IsOfFile || state.Topology.FindDevice(start.Device.Name)?.Config.UnfencesAtJoin != true),
        };
        DeviceTrust known = TrustOf(node, start.Device);
        if (ReferenceEquals(TrustRules.After(known, note), known))
        {
            return null;
        }

        if (start.IsBatched && known.Standing == DeviceStanding.StandingUnseen && _batched.TryAdd(note))
        {
            return note;
        }

        // Notes are committed in the order of their readings.
        _batched.Release(_notes, note.Target);

        // While nothing can be committed, one note of each kind is enough for each path, in one configuration.
        _notes.RemoveAll(old => old.Target == note.Target && old.Device == note.Device && old.IsOfFile == note.IsOfFile
            && (old.Version != note.Version || (old.Standing == standing && old.HasLease == hasLease)));
        _notes.Add(note);
        return note;
    }

    /// <summary>Why a device's "off" would be no evidence for a node now; null if it would be.</summary>
    public Distrust? Judge(NodeRecord node, DeviceKey device)
    {
        bool lacksUnfencing = state.LacksUnfencing(node, device);
        if (Mutants.IsOn(mutations, MembershipMutations.TrustWithoutUnfencing))
        {
            lacksUnfencing = false;
        }

        if (lacksUnfencing)
        {
            return Distrust.NotUnfenced(node.Name);
        }

        DeviceTrust trust = TrustOf(node, device);
        if (Mutants.IsOn(mutations, MembershipMutations.TrustUnseenDevices) && trust.Standing == DeviceStanding.StandingUnseen)
        {
            return null;
        }

        return LostReservations.IsKeyLost(state, trust) ? Distrust.KeyLost(node.Name) : TrustRules.Judge(trust, node);
    }

    /// <summary>
    /// Whether a reading has had all its effect: its target was listened to, and the result is committed if it can be.
    /// </summary>
    public bool IsSettled(ReadingStart start) =>
        !_offReadings.Exists(each => IsSamePath(each.Start, start))
        && (state.FeatureLevel < FeatureLevels.EarnedEvidence
            || !_notes.Exists(note => note.Target == start.Target.Value && DeviceKey.Of(note) == start.Device));

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => listener.Forgive(now);

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        for (int i = _offReadings.Count - 1; i >= 0; i--)
        {
            (ReadingStart start, MonotonicTime at, DeviceStanding ifHeard) = _offReadings[i];
            if (state.FindNode(start.Target)?.Incarnation != start.Incarnation || listener.IsSilent(start.Target, at, now))
            {
                _offReadings.RemoveAt(i);
            }
            else if (listener.RanAfter(start.Target, at + s_holdUp))
            {
                _offReadings.RemoveAt(i);
                Contradict(start, ifHeard);
            }
            else
            {
                listener.Ask(start.Target, now, host.Effects.Messages);
            }
        }

        _batched.ReleaseUrgent(_notes);

        // One report at a time keeps the notes in order.
        if (_notes.Count > 0 && _request == 0 && state.FeatureLevel >= FeatureLevels.EarnedEvidence)
        {
            _sent = [.. _notes.Take(DeviceRules.MaxNotesInAReport)];
            _request = host.Submit(
                new Command { RequiredLevel = FeatureLevels.EarnedEvidence, DeviceReport = new() { Notes = { _sent } } });
        }
    }

    /// <summary>Readiness must not get ahead of the evidence, so a path report carries the notes that have waited.</summary>
    public void Attach(PathReport? report) => report?.Notes.AddRange(_batched.All);

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        if (request == _request)
        {
            _request = 0;
            _notes.RemoveAll(note => _sent.Exists(sent => ReferenceEquals(sent, note)));
        }
    }

    private static bool IsSamePath(ReadingStart one, ReadingStart other) =>
        one.Target == other.Target && one.Device == other.Device;

    /// <summary>A fabric device rightly reports "off" for a running node once the cluster has had it cut off.</summary>
    private void Contradict(ReadingStart start, DeviceStanding standing)
    {
        if (IsMember(start))
        {
            Note(start with { AsOf = state.AppliedIndex.Next }, standing, hasLease: true);
        }
    }

    private bool IsMember(ReadingStart start) =>
        state.FindNode(start.Target) is { State: NodeLifeState.Up } node && node.Incarnation == start.Incarnation;

    private DeviceTrust TrustOf(NodeRecord node, DeviceKey device)
    {
        DeviceTrust committed = TrustRules.Find(node, device);
        DeviceTrust trust = committed;
        foreach (DeviceNote note in _batched.All.Concat(_notes))
        {
            // An uncommitted reading with a lease outlasts its incarnation, as a committed one does.
            bool isOutdated = note.Standing == DeviceStanding.StandingSeenOn && note.AsOf < committed.DoubtedAt;
            if (note.Target == node.Id.Value && DeviceKey.Of(note) == device && !isOutdated)
            {
                trust = TrustRules.After(trust, note);
            }
        }

        return trust;
    }
}
