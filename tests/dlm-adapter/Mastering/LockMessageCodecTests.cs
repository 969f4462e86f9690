using Cluster.Consensus;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Tests;

public sealed class LockMessageCodecTests
{
    private static readonly ResourceName Name = ResourceName.Create("inode/é/42");
    private static readonly FencingToken Token = FencingToken.Compose(new Generation(7), 9);

    private static readonly ValueContents Value = ValueContents.Copy([1, 2, 3, 4, 5, 6, 7, 0]);

    private static readonly LockRecord Record = new(
        Name, new LockId(new MemberId(4), 6), default, TableLockState.Converting, LockMode.PR, LockMode.EX, LockFlags.QueCvt, LockAttributes.UsesValue, 0x21, 2, Token, null);

    private static readonly LockMessageBody[] Bodies =
    [
        new LockMessageBody.Lookup(Name),
        new LockMessageBody.MasterIs(Name, new MemberId(5), 77),
        new LockMessageBody.Forget(Name, FencingToken.MaxCounter),
        new LockMessageBody.Request(Name, 3, 1, LockMode.EX, LockFlags.NoQueue | LockFlags.NoDlckWt),
        new LockMessageBody.Request(Name, 4, 1, LockMode.PR, LockFlags.None) { Parent = 3 },
        new LockMessageBody.Convert(3, 2, LockMode.NL, LockFlags.ValBlk) { Value = Value },
        new LockMessageBody.Cancel(3, 2),
        new LockMessageBody.Unlock(ulong.MaxValue),
        new LockMessageBody.Unlock(7) { Flags = LockFlags.ValBlk, Value = Value },
        new LockMessageBody.Completed(3, 2, LockStatus.Deadlock, LockMode.PW, Token, true),
        new LockMessageBody.Completed(3, 2, LockStatus.Granted, LockMode.PW, Token, false) { Value = Value, ValueSequence = 8, ValueNotValid = true },
        new LockMessageBody.NotMaster(3, 1),
        new LockMessageBody.Request(Name, 4, 1, LockMode.PR, LockFlags.None) { Repeats = 2 },
        new LockMessageBody.NotMaster(4, 1) { Repeats = 2 },
        new LockMessageBody.Blocking(3, LockMode.CW),
        new LockMessageBody.PhaseDone(RecoveryPhase.Locks, new Generation(6), new Generation(8), 64),
        new LockMessageBody.Introduction(LockSpaceOptions.MaxWeight),
        new LockMessageBody.Pause(Name, 9),
        new LockMessageBody.Paused(Name, 9),
        new LockMessageBody.TakeOver(Name, new MemberId(5)),
        new LockMessageBody.Moved(Name),
    ];

    [Fact]
    public void Every_kind_of_message_comes_back_as_it_was()
    {
        foreach (LockMessageBody body in Bodies)
        {
            var message = new LockMessage(new Generation(4), 12, 34, body);
            Assert.Equal(message, LockMessageCodec.Decode(LockMessageCodec.Encode(message)));
        }

        var bare = new LockMessage(new Generation(4), 0, 34, null);
        Assert.Equal(bare, LockMessageCodec.Decode(LockMessageCodec.Encode(bare)));
    }

    [Fact]
    public void What_is_written_by_hand_are_the_bytes_of_Protocol_Buffers()
    {
        LockMessageBody?[] bodies =
        [
            null,
            .. Bodies,
            new LockMessageBody.Request(ResourceName.Create(new string('x', ResourceName.MaxBytes)), ulong.MaxValue, uint.MaxValue, LockMode.NL, LockFlags.None) { Parent = 127 },
            new LockMessageBody.Request(ResourceName.Create("a"), 128, 127, LockMode.PW, LockFlags.AltCw) { Parent = 1UL << 63 },
            new LockMessageBody.Unlock(16_383) { Flags = LockFlags.IvValBlk },
            new LockMessageBody.Completed(16_384, uint.MaxValue, LockStatus.Canceled, LockMode.NL, default, false),
            new LockMessageBody.Completed(1, 1, LockStatus.Granted, LockMode.EX, Token, true) { ValueSequence = ulong.MaxValue, ValueNotValid = true },
        ];
        foreach (LockMessageBody? body in bodies)
        {
            foreach (ulong number in (ulong[])[0, 1, 127, 128, ulong.MaxValue])
            {
                var message = new LockMessage(new Generation(number), body is null ? 0 : Math.Max(number, 1), number, body);
                byte[] bytes = LockMessageCodec.EncodeByFields(message);
                Assert.Equal(bytes, LockMessageCodec.Encode(message));
                Assert.Equal(message, LockMessageCodec.DecodeByFields(bytes));
                Assert.Equal(message, LockMessageCodec.Decode(bytes));
            }
        }
    }

    [Fact]
    public void Batches_come_back_as_they_were()
    {
        AdoptedLock[] locks =
        [
            new(Name, 1, LockMode.PR, Token, 1, null, LockFlags.None),
            new(Name, 2, LockMode.NL, Token, 4, LockMode.NL, LockFlags.QueCvt) { Parent = 1, Value = Value, ValueSequence = 9 },
        ];
        var holding = (LockMessageBody.Holding)RoundTrip(new LockMessageBody.Holding(locks));
        Assert.Equal(locks, holding.Locks);
        var blocker = new LockBlocker(new LockId(new MemberId(4), 6), 2, LockMode.PW, new LockId(new MemberId(9), 8), 11);
        WaitEdge[] edges =
        [
            new(Name, new LockId(new MemberId(3), 5), 1, LockMode.EX, "t é", -7, TimeSpan.FromTicks(-9), blocker),
            new(Name, new LockId(new MemberId(4), 7), 3, LockMode.CR, null, int.MaxValue, TimeSpan.FromDays(3)),
        ];
        var probe = (LockMessageBody.Probe)RoundTrip(new LockMessageBody.Probe(8, edges, [blocker, blocker with { Behind = default }]));
        Assert.Equal(8UL, probe.Search);
        Assert.Equal(edges, probe.Edges);
        Assert.Equal([blocker, blocker with { Behind = default }], probe.Blockers);
        edges[1] = edges[1] with { Blocker = blocker };
        var confirm = (LockMessageBody.Confirm)RoundTrip(new LockMessageBody.Confirm(edges, 1, ConfirmingRole.Predecessor));
        Assert.Equal(edges, confirm.Cycle);
        Assert.Equal((1, ConfirmingRole.Predecessor), (confirm.Step, confirm.Role));
        var refused = (LockMessageBody.Completed)RoundTrip(
            new LockMessageBody.Completed(5, 1, LockStatus.Deadlock, LockMode.NL, default, false, edges));
        Assert.Equal(edges, refused.Deadlock);
        ResourceName[] names = [Name, ResourceName.Create("x")];
        var mastered = (LockMessageBody.Mastered)RoundTrip(new LockMessageBody.Mastered(names));
        Assert.Equal(names, mastered.Resources);
        Assert.Equal(names, ((LockMessageBody.Unsettled)RoundTrip(new LockMessageBody.Unsettled(names))).Resources);
        MovedLock[] moved = [new(Record) { Value = Value, ValueSequence = 3, ValueNotValid = true }, new(Record with { Parent = Record.Id, State = TableLockState.Waiting })];
        Assert.Equal(moved, ((LockMessageBody.TreeBlock)RoundTrip(new LockMessageBody.TreeBlock(Name, moved))).Locks);
        var end = (LockMessageBody.TreeEnd)RoundTrip(new LockMessageBody.TreeEnd(Name, 7, [new MemberId(3), new MemberId(4)]));
        Assert.Equal((Name, 7UL), (end.Resource, end.TokenCounter));
        Assert.Equal([new MemberId(3), new MemberId(4)], end.Members);
    }

    [Fact]
    public void The_greatest_batch_fits_the_longest_message_and_a_greater_one_is_refused()
    {
        var longest = ResourceName.Create(new string('x', ResourceName.MaxBytes));
        var one = new AdoptedLock(longest, ulong.MaxValue, LockMode.PR, new FencingToken(ulong.MaxValue), uint.MaxValue, LockMode.EX, LockFlags.NoDlckWt)
        {
            Value = ValueContents.Copy(new byte[LockTableOptions.MaxValueBlockSize]),
            ValueSequence = ulong.MaxValue,
            Parent = ulong.MaxValue,
        };
        AdoptedLock[] most = [.. Enumerable.Repeat(one, LockMessageCodec.MaxBatch)];
        var message = new LockMessage(new Generation(ulong.MaxValue), ulong.MaxValue, ulong.MaxValue, new LockMessageBody.Holding(most));
        byte[] bytes = LockMessageCodec.Encode(message);
        Assert.InRange(bytes.Length, 1, LockMessageCodec.MaxMessageBytes);
        Assert.Equal(most.Length, ((LockMessageBody.Holding)LockMessageCodec.Decode(bytes).Body!).Locks.Count);
        var tooMany = new LockMessageBody.Holding([.. most, one]);
        Assert.Throws<InvalidOperationException>(() => LockMessageCodec.Encode(message with { Body = tooMany }));
    }

    [Fact]
    public void What_is_held_is_written_and_read_as_the_protocol_says()
    {
        AdoptedLock[] locks =
        [
            .. Enumerable.Range(1, 60).Select(i => new AdoptedLock(Name, (ulong)i << i, LockMode.PR, Token, (uint)i, null, LockFlags.None)),
            new(Name, 2, LockMode.NL, Token, 4, null, LockFlags.QueCvt) { Parent = 1, Value = Value, ValueSequence = 9 },
        ];
        var message = new LockMessage(new Generation(1), 300, 7, new LockMessageBody.Holding(locks));
        byte[] bytes = LockMessageCodec.Encode(message);
        Assert.InRange(bytes.Length, HoldingCodec.LeastBytes, int.MaxValue);
        Wire.Proto.LockSpaceMessage wire = Wire.Proto.LockSpaceMessage.Parser.ParseFrom(bytes);
        Assert.Equal(wire.ToByteArray(), bytes);
        Assert.Equal(locks, ((LockMessageBody.Holding)BodyReader.Read(wire)!).Locks);
        Assert.Equal(locks, ((LockMessageBody.Holding)HoldingCodec.TryDecode(bytes)!.Value.Body!).Locks);

        // A later version may say more of a lock, and of the message.
        byte[] more = [.. wire.Holding.Locks[0].ToByteArray(), 0x98, 0x06, 0x05];
        wire.Holding.Locks[0] = Wire.Proto.AdoptedLock.Parser.ParseFrom(more);
        Assert.Equal(locks, ((LockMessageBody.Holding)LockMessageCodec.Decode(wire.ToByteArray()).Body!).Locks);
        byte[] longer = [.. wire.ToByteArray(), 0x98, 0x06, 0x05];
        Assert.Null(HoldingCodec.TryDecode(longer));
        Assert.Equal(locks, ((LockMessageBody.Holding)LockMessageCodec.Decode(longer).Body!).Locks);

        wire.Holding.Locks[9].Granted = 6;
        Assert.Contains("mode 6", Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(wire.ToByteArray())).Message, StringComparison.Ordinal);
        for (int length = bytes.Length - 1; length > HoldingCodec.LeastBytes; length--)
        {
            Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(bytes.AsSpan(0, length)));
        }
    }

    [Fact]
    public void Values_out_of_their_bounds_are_refused_by_name()
    {
        Refused(new LockMessageBody.Request(Name, 3, 1, (LockMode)6, LockFlags.None), "mode 6");
        Refused(new LockMessageBody.Request(Name, 3, 1, LockMode.NL, (LockFlags)0x400), "set of flags 1024");
        Refused(new LockMessageBody.Request(default, 3, 1, LockMode.NL, LockFlags.None), "resource name");
        Refused(new LockMessageBody.Request(Name, 0, 1, LockMode.NL, LockFlags.None), "number 0");
        Refused(new LockMessageBody.Request(Name, 3, 0, LockMode.NL, LockFlags.None), "operation 0");
        Refused(new LockMessageBody.Completed(3, 2, LockStatus.TimedOut, LockMode.PW, Token, false), "status 5");
        Refused(new LockMessageBody.MasterIs(Name, MemberId.None, 0), "master 0");
        Refused(new LockMessageBody.Forget(Name, FencingToken.MaxCounter + 1), "token counter");
        Refused(
            new LockMessageBody.Unlock(3) { Value = ValueContents.Copy(new byte[LockTableOptions.MaxValueBlockSize + 1]) }, "value block 257");
        Refused(new LockMessageBody.Introduction(LockSpaceOptions.MaxWeight + 1), "weight 11");
        Refused(new LockMessageBody.TreeBlock(Name, [new(Record with { State = (TableLockState)3 })]), "state of a lock 3");
        Refused(new LockMessageBody.TreeBlock(Name, [new(Record with { Told = 64 })]), "set of modes 64");
        Refused(new LockMessageBody.PhaseDone(RecoveryPhase.Introduction, default, default, 32), "recovery phase 0");
        var edge = new WaitEdge(Name, new LockId(new MemberId(3), 5), 1, LockMode.EX, null, 0, default);
        Refused(new LockMessageBody.Probe(0, [edge], []), "search 0");
        Refused(new LockMessageBody.Probe(1, [edge, edge], []), "blocker at edge 0");
        Refused(new LockMessageBody.Probe(1, [edge with { Operation = 0 }], []), "operation 0");
        Refused(new LockMessageBody.Probe(1, [edge with { Owner = new string('x', WaitTerms.MaxOwnerLength + 1) }], []), "owner's name");
        Refused(new LockMessageBody.Confirm([edge], 0, default), "blocker at edge 0");
        Refused(new LockMessageBody.Completed(5, 1, LockStatus.Deadlock, LockMode.NL, default, false, [edge]), "blocker at edge 0");
        edge = edge with { Blocker = new LockBlocker(edge.Waiter, 1, LockMode.EX) };
        Refused(new LockMessageBody.Probe(1, [edge], []), "blocker at edge 0");
        Refused(new LockMessageBody.Confirm([edge], 1, default), "step 1");
        Refused(new LockMessageBody.Confirm([edge], 0, (ConfirmingRole)3), "role 3");
        Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(LockMessageCodec.Encode(new LockMessage(default, 0, 0, Bodies[0]))));
        Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(LockMessageCodec.Encode(new LockMessage(default, 1, 0, null))));
        Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(new byte[LockMessageCodec.MaxMessageBytes + 1]));
    }

    [Fact]
    public void Damaged_bytes_are_refused_or_read_as_some_message_the_same_one_by_both_readers()
    {
        var random = new SplitMix64(42);
        int refused = 0;
        for (int round = 0; round < 20_000; round++)
        {
            byte[] bytes = LockMessageCodec.Encode(new LockMessage(new Generation(4), 12, 34, Bodies[(int)random.Below((ulong)Bodies.Length)]));
            for (ulong hits = 1 + random.Below(4); hits > 0; hits--)
            {
                bytes[(int)random.Below((ulong)bytes.Length)] = (byte)random.Next();
            }

            ReadOnlySpan<byte> damaged = bytes.AsSpan(0, (int)random.Below((ulong)bytes.Length + 1));
            byte[]? read = TryReadAndWrite(LockMessageCodec.Decode, damaged);
            refused += read is null ? 1 : 0;
            Assert.Equal(TryReadAndWrite(LockMessageCodec.DecodeByFields, damaged), read);
        }

        Assert.InRange(refused, 1000, 19_999);
    }

    private delegate LockMessage Decoder(ReadOnlySpan<byte> bytes);

    // Batches are compared by what they contain.
    private static byte[]? TryReadAndWrite(Decoder decode, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return LockMessageCodec.EncodeByFields(decode(bytes));
        }
        catch (LockMessageFormatException)
        {
            return null;
        }
    }

    private static void Refused(LockMessageBody body, string what)
    {
        byte[] bytes = LockMessageCodec.Encode(new LockMessage(new Generation(1), 1, 0, body));
        LockMessageFormatException refused = Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(bytes));
        Assert.Contains(what, refused.Message, StringComparison.Ordinal);
    }

    private static LockMessageBody RoundTrip(LockMessageBody body) =>
        LockMessageCodec.Decode(LockMessageCodec.Encode(new LockMessage(new Generation(1), 1, 0, body))).Body!;
}
