using System.Reflection;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Cluster.Tests.Support.Fuzzing;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Tests;

[Tier(Tier.Default)]
public sealed class LockMessageFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Any_bytes_are_read_or_refused_as_by_the_generated_parser()
    {
        FuzzReport report = Fuzz.Run(new Target(), executions: 3000, output.WriteLine);

        Assert.True(report.Edges > report.SeedEdges + 50, report.ToString());
    }

    [Theory]
    [InlineData("FE04")]
    [InlineData("FF04")]
    [InlineData("FB04FE04FC04")]
    public void A_long_batch_of_locks_with_a_wire_type_that_does_not_exist_is_refused(string field)
    {
        byte[] held = new Wire.Proto.AdoptedLock { Resource = "inode/42", Number = 1, Operation = 1 }.ToByteArray();
        byte[] damaged = [.. held, .. Convert.FromHexString(field)];

        Assert.IsType<LockMessageBody.Holding>(LockMessageCodec.Decode(Batch(held)).Body);
        Assert.Throws<LockMessageFormatException>(() => LockMessageCodec.Decode(Batch(damaged)));

        static byte[] Batch(byte[] each)
        {
            byte[] entry = [0x0A, (byte)each.Length, .. each];
            byte[] locks = [.. Enumerable.Repeat(entry, 100).SelectMany(bytes => bytes)];
            return [0x10, 1, 0xAA, 1, (byte)(locks.Length | 0x80), (byte)(locks.Length >> 7), .. locks];
        }
    }

    private sealed class Target : IFuzzTarget
    {
        public string Name => "lock-messages";

        public IEnumerable<(Assembly, string)> Traced => [(typeof(LockMessageCodec).Assembly, "Cluster.Locks.Mastering.Wire.")];

        public IEnumerable<byte[]> Seeds() => Bodies()
            .Select(body => LockMessageCodec.Encode(new LockMessage(new Generation(4), body is null ? 0UL : 12, 34, body)));

        public void Check(byte[] input)
        {
            byte[]? expected = ByGeneratedParser(input);
            byte[]? actual = Fuzz.UnlessRefused<byte[], LockMessageFormatException>(
                () => LockMessageCodec.Encode(LockMessageCodec.Decode(input)));
            AssertSame(expected, actual);
            if (actual is not null)
            {
                AssertSame(actual, LockMessageCodec.Encode(LockMessageCodec.Decode(actual)));
                AssertSame(actual, Wire.Proto.LockSpaceMessage.Parser.ParseFrom(actual).ToByteArray());
            }

            // Decode uses this reader only for long messages, where few mutations would hit the interesting bytes.
            try
            {
                if (HoldingCodec.TryDecode(input) is { } held)
                {
                    AssertSame(expected, LockMessageCodec.Encode(held));
                }
            }
            catch (Exception refusal) when (refusal is LockMessageFormatException or InvalidProtocolBufferException)
            {
                AssertSame(expected, null);
            }
        }

        private static void AssertSame(byte[]? expected, byte[]? actual) => Assert.Equal(Text(expected), Text(actual));

        private static string Text(byte[]? message) => message is null ? "refused" : Convert.ToHexString(message);

        private static byte[]? ByGeneratedParser(byte[] input)
        {
            try
            {
                Wire.Proto.LockSpaceMessage wire = Wire.Proto.LockSpaceMessage.Parser.ParseFrom(input);
                var message = new LockMessage(
                    new Generation(wire.Generation), wire.Sequence, wire.Acknowledged, BodyReader.Read(wire));
                return (wire.Sequence == 0) == (message.Body is null) ? LockMessageCodec.EncodeByFields(message) : null;
            }
            catch (Exception refusal) when (refusal is LockMessageFormatException or InvalidProtocolBufferException)
            {
                return null;
            }
        }

        private static LockMessageBody?[] Bodies()
        {
            var name = ResourceName.Create("inode/42");
            var token = FencingToken.Compose(new Generation(7), 9);
            var value = ValueContents.Copy([1, 2, 3, 4, 5, 6, 7, 0]);
            var member = new MemberId(4);
            var id = new LockId(member, 6);
            var blocker = new LockBlocker(id, 2, LockMode.PW, id, 11);
            var edge = new WaitEdge(name, id, 1, LockMode.EX, "é", -7, TimeSpan.FromDays(3), blocker);
            var held = new AdoptedLock(name, 2, LockMode.PR, token, 4, LockMode.EX, LockFlags.QueCvt)
            {
                Parent = 1,
                Value = value,
                ValueSequence = 9,
            };
            var record = new LockRecord(
                name, id, id, TableLockState.Converting, LockMode.PR, LockMode.EX, LockFlags.QueCvt, default, 1, 2, token, null);
            return
            [
                null,
                new LockMessageBody.Lookup(name),
                new LockMessageBody.MasterIs(name, member, 77),
                new LockMessageBody.Forget(name, FencingToken.MaxCounter),
                new LockMessageBody.Request(name, 4, 1, LockMode.EX, LockFlags.NoQueue) { Parent = 3 },
                new LockMessageBody.Convert(3, 2, LockMode.CR, LockFlags.ValBlk) { Value = value },
                new LockMessageBody.Cancel(3, 2),
                new LockMessageBody.Lookup(name) { IsUnused = true },
                new LockMessageBody.AskName(name),
                new LockMessageBody.NameAnswered(name, NameUse.Mastered),
                new LockMessageBody.CheckLocks([3, 4]),
                new LockMessageBody.LocksMissing([4]),
                new LockMessageBody.Unlock(ulong.MaxValue),
                new LockMessageBody.Unlock(7) { Flags = LockFlags.ValBlk, Value = value },
                new LockMessageBody.Completed(3, 2, LockStatus.Granted, LockMode.PW, token, true) { ValueSequence = 8 },
                new LockMessageBody.Completed(3, 2, LockStatus.Deadlock, LockMode.PW, token, false, [edge]) { Value = value },
                new LockMessageBody.NotMaster(3, 1),
                new LockMessageBody.Blocking(3, LockMode.CW),
                new LockMessageBody.Survey(2, 3, InquiryTopic.Tokens, 32),
                new LockMessageBody.Surveyed(
                    2, new MasterReport { Writers = [new Writer(id, LockMode.PW, token)], Value = value }),
                new LockMessageBody.AskWriter(2, 3, token),
                new LockMessageBody.WriterAnswered(2, 3, new WriterAnswer(WriterOutcome.Answered, value, true)),
                new LockMessageBody.Mastered([.. Enumerable.Repeat(ResourceName.Create("x"), LockMessageCodec.MaxBatch)]),
                new LockMessageBody.Unsettled([name, name]),
                new LockMessageBody.Holding([held, held]),
                new LockMessageBody.Holding([.. Enumerable.Repeat(held, HoldingCodec.LeastBytes / 32)]),
                new LockMessageBody.Holding([held with { Requested = null }, held with { Requested = null, Value = default }]),
                new LockMessageBody.PhaseDone(RecoveryPhase.Locks, new Generation(6), new Generation(8), 64),
                new LockMessageBody.Probe(8, [edge, edge with { Blocker = null }], [blocker]),
                new LockMessageBody.Confirm([edge, edge], 1, ConfirmingRole.Predecessor),
                new LockMessageBody.Introduction(LockSpaceOptions.MaxWeight),
                new LockMessageBody.Introduction(1) { MaxMeshMembers = 32, Alarm = new([new(3)], [new(4), new(5)]) },
                new LockMessageBody.PhasePassed(RecoveryPhase.Locks, new(new(6), new(2)), [(new(4), new(new(5), new(1)))]),
                new LockMessageBody.Pause(name, 9),
                new LockMessageBody.Paused(name, 9),
                new LockMessageBody.TreeBlock(name, [new MovedLock(record) { Value = value, ValueSequence = 3 }]),
                new LockMessageBody.TreeEnd(name, 7, [member, member]),
                new LockMessageBody.TakeOver(name, member),
                new LockMessageBody.Moved(name),
            ];
        }
    }
}
