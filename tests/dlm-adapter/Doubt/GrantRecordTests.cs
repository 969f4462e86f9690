using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Doubt;

/// <summary>What a successor reads, whenever the writer was killed and whatever became of the memory.</summary>
public sealed class GrantRecordTests
{
    private static readonly MemberId s_first = new(7);
    private static readonly RecordedProcess s_process = new(4711, 900, 800);

    private readonly WatchedMemory _memory = new();

    [Fact]
    public void Every_field_is_read_as_it_was_written()
    {
        (GrantRecord record, RecordedSession session) = Begin();
        (session.FormerName, session.Key, session.Traits) = (new(new(3), 4), 5, SessionTraits.Resumes);
        record.Save(session);
        ValueContents value = ValueContents.Copy([.. Enumerable.Range(0, 256).Select(each => (byte)each)]);
        LockGrant valued = new(LockMode.PW, new(11), Demoted: true) { Value = value, IsValueValid = true };
        RecordedLock parent = new(9, ResourceName.Create(new string('r', 64)), valued)
        {
            ValueSequence = 12,
            Operations = 13,
            Owner = new string('ö', 128),
            IsPersistent = true,
            IsAdoption = true,
            HasNoticeTimeout = true,
            Conversion = new(LockMode.CR, LockFlags.ValBlk, new WaitTerms(null, -2, WaitTerms.Never), value),
        };
        RangeTerms range = new(new LockRange(10, 19)) { Family = 3, Process = 4 };
        RecordedLock below = Entry(2) with { Parent = 9, Held = new(LockMode.PR, new(14), Demoted: false) { Range = range } };
        record.Write(session, 0, below);
        record.Write(session, 0, parent);

        RecordedSession read = Assert.Single(new GrantRecord(_memory).Unplaced);

        Assert.Equal([parent, below], read.Locks.Select(each => each.Lock));
        Assert.Equal(
            (s_process, s_first, session.Name, session.FormerName, 5ul, SessionTraits.Resumes),
            (read.Process, read.Protector, read.Name, read.FormerName, read.Key, read.Traits));
    }

    [Theory]
    [InlineData(false, 128)]
    [InlineData(true, 64)]
    public void A_plain_lock_is_brief_only_when_that_is_allowed(bool isAllowed, int bytes)
    {
        (GrantRecord record, RecordedSession session) = Begin();
        record.WritesBriefly = isAllowed;
        RecordedLock plain = new(ulong.MaxValue, ResourceName.Create(new string('r', 20)), new(LockMode.CW, new(11), true))
        {
            Operations = ushort.MaxValue,
            IsPersistent = true,
            IsAdoption = true,
            HasNoticeTimeout = true,
        };

        int distance = -record.Write(session, 0, plain with { Number = 1 }) + record.Write(session, 0, plain);

        Assert.Equal(bytes, distance);
        Assert.Equal([plain with { Number = 1 }, plain], LocksIn(_memory.Contents));
    }

    [Fact]
    public void The_brief_form_of_release_0_10_is_read()
    {
        byte[] stored = Convert.FromHexString(
            "0100000000000000" + "0200000000000000" + "1D" + "04" + "0300000000000000" + "0400000000000000" + "0500" + "6162");

        RecordedLock read = RecordCodec.ReadLock((RecordKind)5, stored, out ulong session);

        RecordedLock expected = new(4, ResourceName.Create("ab"), new(LockMode.PW, new(3), Demoted: true))
        {
            Operations = 5,
            IsPersistent = true,
            IsAdoption = true,
            HasNoticeTimeout = true,
        };
        Assert.Equal((1ul, 2ul, expected), (RecordCodec.StampOf(stored), session, read));
    }

    [Fact]
    public void A_lock_that_the_brief_form_would_change_is_written_in_full()
    {
        (GrantRecord record, RecordedSession session) = Begin();
        LockGrant held = Entry(1).Held;
        RecordedLock[] locks =
        [
            Entry(1) with { Resource = ResourceName.Create("größe") },
            Entry(2) with { Operations = ushort.MaxValue + 1 },
            Entry(3) with { Owner = "billing" },
            Entry(4) with { ValueSequence = 1 },
            Entry(5) with { Held = held with { Value = ValueContents.Copy("value"u8) } },
            Entry(6) with { Held = held with { Range = new(new LockRange(1, 2)) } },
            Entry(7) with { Conversion = new(LockMode.NL, LockFlags.None, new WaitTerms(null), default) },
            Entry(8) with { Parent = 7 },
        ];

        Array.ForEach(locks, each => record.Write(session, 0, each));

        Assert.Equal(locks, LocksIn(_memory.Contents));
    }

    [Fact]
    public void A_kill_between_any_two_stores_leaves_the_state_before_or_after()
    {
        (GrantRecord record, RecordedSession session) = Begin();
        SortedDictionary<ulong, (int Slot, RecordedLock Lock)> model = [];
        List<byte[]> moments = [];
        _memory.Watch = () => moments.Add([.. _memory.Contents]);
        Random random = new(1);
        for (uint step = 0; step < 300; step++)
        {
            RecordedLock[] before = [.. model.Values.Select(each => each.Lock)];
            ulong number = (ulong)random.Next(40);
            model.Remove(number, out var old);
            if (random.Next(4) == 0)
            {
                record.Erase(old.Slot);
                record.Save(session);
            }
            else
            {
                string? owner = random.Next(2) == 0 ? null : new string('o', random.Next(1, 100));
                RecordedLock entry = Entry(number) with { Operations = step, Owner = owner };
                model[number] = (record.Write(session, old.Slot, entry), entry);
            }

            RecordedLock[] after = [.. model.Values.Select(each => each.Lock)];
            Assert.All(moments.Select(LocksIn), read => Assert.True(read.SequenceEqual(before) || read.SequenceEqual(after)));
            Assert.Equal(after, LocksIn(_memory.Contents));
            moments.Clear();
        }
    }

    [Fact]
    public void A_damaged_record_has_all_its_locks_or_releases_no_process()
    {
        (GrantRecord record, RecordedSession session) = Begin();
        record.Write(session, record.Write(session, 0, Entry(1)), Entry(1));
        for (int at = 0; at < 600; at++)
        {
            (byte[] flipped, byte[] zeroed) = ([.. _memory.Contents], [.. _memory.Contents]);
            flipped[at] ^= (byte)(1 << (at % 7));
            zeroed.AsSpan(at).Clear();
            foreach (byte[] damaged in new[] { flipped, zeroed, _memory.Contents[..at] })
            {
                GrantRecord next = new(new WatchedMemory { Contents = damaged });
                Assert.Empty(next.Releasable());
                Assert.True(next.Formers.Count == 0 || next.Unplaced.Single().Locks.Single().Lock == Entry(1));
            }
        }
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_record_that_was_full_is_discarded(bool isMutant)
    {
        (GrantRecord record, RecordedSession session) = Begin(isMutant ? DoubtMutations.FullRecordTrusted : default);
        _memory.IsFull = true;
        for (ulong number = 1; number < 100; number++)
        {
            record.Write(session, 0, Entry(number));
        }

        Assert.Equal((false, isMutant), (record.IsWhole, new GrantRecord(_memory).Formers.Count > 0));
    }

    [Fact]
    public void A_record_that_a_later_member_has_not_continued_is_discarded()
    {
        Begin();
        Assert.False(new GrantRecord(_memory, newest: s_first).WasDiscarded);
        Assert.True(new GrantRecord(_memory, newest: new(8)).WasDiscarded);
    }

    [Theory]
    [InlineData(nameof(DoubtMutations.None), "8", "7 8")]
    [InlineData(nameof(DoubtMutations.FormerReleasedEarly), "7 8", "7 8")]
    [InlineData(nameof(DoubtMutations.FormerNeverReleased), "", "")]
    public void A_process_is_released_from_all_members_but_its_protector(string mutation, string before, string after)
    {
        (GrantRecord first, RecordedSession session) = Begin();
        first.Write(session, 0, Entry(1));
        new GrantRecord(_memory).AddRegistration(new(8), s_process); // It is killed before the daemon has answered.
        GrantRecord third = new(_memory, Enum.Parse<DoubtMutations>(mutation));
        RecordedSession restored = third.Unplaced[0];
        third.Place(restored);
        third.AddRegistration(new(9), s_process);
        Assert.Equal(before, Releasable(third));

        third.Protect(restored, new(9));

        Assert.Equal((after, "7 8"), (Releasable(third), Releasable(new GrantRecord(_memory))));

        static string Releasable(GrantRecord record) =>
            string.Join(' ', record.Releasable().Select(each => each.Member.Value).Order());
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_last_report_does_not_cover_a_session_that_was_restored_in_its_absence(bool isMutant)
    {
        (GrantRecord first, RecordedSession session) = Begin();
        first.Write(session, 0, Entry(1));
        GrantRecord second = new(_memory);
        Assert.False(second.ProtectsUncounted(s_first, s_process));
        second.Protect(second.Unplaced[0], new(8));

        GrantRecord third = new(_memory, isMutant ? DoubtMutations.LastReportTrusted : default);

        Assert.Equal(!isMutant, third.ProtectsUncounted(new(8), s_process));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public void Sub_locks_go_with_their_parent(bool isMutant, int left)
    {
        (GrantRecord record, RecordedSession session) = Begin(isMutant ? DoubtMutations.ReleaseNotErased : default);
        int parent = record.Write(session, 0, Entry(1));
        record.Write(session, 0, Entry(2) with { Parent = 1 });
        record.Erase(parent);
        Assert.Equal(left, LocksIn(_memory.Contents).Length);
    }

    [Fact]
    public void A_grant_and_its_release_allocate_nothing()
    {
        (GrantRecord record, RecordedSession session) = Begin();
        RecordedLock entry = Entry(1);
        record.Erase(record.Write(session, 0, entry));
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int round = 0; round < 500; round++)
        {
            record.Erase(record.Write(session, 0, entry));
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private static RecordedLock Entry(ulong number) =>
        new(number, ResourceName.Create($"r{number}"), new LockGrant(LockMode.EX, new(number), Demoted: false));

    private static RecordedLock[] LocksIn(byte[] bytes)
    {
        GrantRecord next = new(new WatchedMemory { Contents = [.. bytes] });
        Assert.False(next.WasDiscarded);
        return [.. next.Unplaced.SelectMany(each => each.Locks).Select(each => each.Lock)];
    }

    private (GrantRecord Record, RecordedSession Session) Begin(DoubtMutations mutations = default)
    {
        GrantRecord record = new(_memory, mutations) { Member = s_first, WritesBriefly = true };
        record.AddRegistration(s_first, s_process);
        RecordedSession session = record.NewSession(new(s_first, 1), s_process);
        record.Save(session);
        return (record, session);
    }

    private sealed class WatchedMemory : IRecordMemory
    {
        public byte[] Contents { get; set; } = [];

        public bool IsFull { get; set; }

        /// <summary>Called before each access.</summary>
        public Action? Watch { get; set; }

        public Span<byte> Bytes
        {
            get
            {
                Watch?.Invoke();
                return Contents;
            }
        }

        public bool TryGrow(int length)
        {
            Contents = IsFull ? Contents : [.. Contents, .. new byte[length - Contents.Length]];
            return !IsFull;
        }
    }
}
