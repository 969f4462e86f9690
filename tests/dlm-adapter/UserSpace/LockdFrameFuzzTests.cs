using System.Reflection;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Tests.Support.Fuzzing;
using Cluster.Transport;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Tests;

[Tier(Tier.Default)]
public sealed class LockdFrameFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Any_bytes_in_either_direction_are_messages_or_a_protocol_error()
    {
        FuzzReport report = Fuzz.Run(new Target(), executions: 3000, output.WriteLine);

        Assert.True(report.Edges > report.SeedEdges + 20, report.ToString());
    }

    /// <summary>Reads each input as a stream, and as the body of one frame, because no mutation passes a frame's CRC.</summary>
    private sealed class Target : IFuzzTarget
    {
        public string Name => "lockd-frames";

        public IEnumerable<(Assembly, string)> Traced =>
        [
            (typeof(LockdProtocol).Assembly, "Cluster.Locks.UserSpace.Protocol."),
            (typeof(FrameConnection).Assembly, typeof(FrameConnection).FullName!),
        ];

        public IEnumerable<byte[]> Seeds()
        {
            var held = new Held { Mode = Mode.Ex, Token = 9, Value = ByteString.CopyFrom(1, 2), ValueValid = true };
            var terms = new DeadlockTerms { Priority = -1, IntervalMs = 500 };
            IMessage[] messages =
            [
                new ClientMessage { Hello = new() { Version = LockdProtocol.Version, Space = "files", ConfirmGoodbye = true } },
                new ClientMessage { TakeLock = new() { Lock = 2, Resource = "é", Mode = Mode.Pr, Deadlock = terms } },
                new ClientMessage { ConvertLock = new() { Lock = 2, Mode = Mode.Nl, Deadlock = terms, Value = held.Value } },
                new ClientMessage { ReleaseLock = new() { Lock = 2, Flags = 8, Value = held.Value } },
                new ClientMessage { ReleaseHolder = new() { Member = 3, Sessions = { 1, 2 }, IsLast = true } },
                new ServerMessage { Welcome = new() { Version = LockdProtocol.Version, Session = 1, HolderScope = 5 } },
                new ServerMessage { Granted = new() { Lock = 2, Held = held } },
                new ServerMessage { Failed = new() { Lock = 2, Failure = Failure.Deadlock, Text = "cycle", Held = held } },
                new ServerMessage { Blocking = new() { Lock = 2, Mode = Mode.Cw } },
                new ServerMessage { Status = new() { Request = 4, State = State.Granting, Counters = new() { Held = 1 } } },
                new ServerMessage { Orphans = new() { Request = 4, Locks = { new Orphan { Resource = "a", Mode = Mode.Ex } } } },
                new ServerMessage { Ended = new() { Reason = "expelled" } },
            ];
            byte[][] bodies = [.. messages.Select(message => message.ToByteArray())];
            return [.. bodies, Framed(bodies[..3]), Framed(bodies[5..8])];
        }

        public void Check(byte[] input)
        {
            // Over a MemoryStream every read completes at once, on this thread.
            var whole = new FrameConnection(new MemoryStream(input), LockdProtocol.MaxMessageBytes);
            var split = new FrameConnection(new TrickleStream(input), LockdProtocol.MaxMessageBytes);
            (List<byte[]> bodies, string? error) = ReadAll(whole);
            (List<byte[]> splitBodies, string? splitError) = ReadAll(split);
            Assert.Equal(error, splitError);
            byte[] framed = Framed(bodies);
            Assert.True(framed.AsSpan().SequenceEqual(Framed(splitBodies)), "the frames depend on how the stream is split");
            Assert.True(input.AsSpan().StartsWith(framed), "the frames are not those that were sent");
            Assert.Equal(framed.Length == input.Length, error is null);
            foreach (byte[] body in bodies.Append(input))
            {
                Read(ClientMessage.Parser, body, Convert);
                Read(ServerMessage.Parser, body, Convert);
            }
        }

        private static void Read<T>(MessageParser<T> parser, byte[] body, Action<T> convert)
            where T : class, IMessage<T>
        {
            if (Fuzz.UnlessRefused<T, InvalidProtocolBufferException>(() => parser.ParseFrom(body)) is not { } message)
            {
                return;
            }

            Assert.Equal(message.ToByteString().ToBase64(), parser.ParseFrom(message.ToByteArray()).ToByteString().ToBase64());
            try
            {
                convert(message);
            }
            catch (InvalidDataException refusal)
            {
                Assert.NotEmpty(refusal.Message);
            }
        }

        private static void Convert(ClientMessage message)
        {
            if ((message.TakeLock?.Deadlock ?? message.ConvertLock?.Deadlock).ToInterval() is { } interval)
            {
                Assert.InRange(interval, Timeout.InfiniteTimeSpan, TimeSpan.FromDays(2));
            }

            Convert(message.TakeLock?.Mode ?? message.ConvertLock?.Mode);
        }

        private static void Convert(ServerMessage message)
        {
            Convert(message.Blocking?.Mode ?? message.Orphans?.Locks.LastOrDefault()?.Mode);
            if (message.Failed is { } failed)
            {
                Assert.Equal(failed.Failure, failed.Failure.ToLockFailure().ToWire());
            }

            if (message.Granted is not null || message.Failed?.Held is not null)
            {
                LockGrant grant = (message.Granted?.Held ?? message.Failed?.Held).ToGrant();
                Assert.True(Enum.IsDefined(grant.Mode));
                Assert.Equal(grant, grant.ToWire().ToGrant());
            }

            if (message.Status?.ToStatus() is { } status)
            {
                Assert.True(Enum.IsDefined(status.State));
                Assert.Equal(status, status.ToWire(0).ToStatus());
            }
        }

        private static void Convert(Mode? wire)
        {
            if (wire?.ToLockMode() is { } mode)
            {
                Assert.True(Enum.IsDefined(mode));
                Assert.Equal(wire, mode.ToWire());
            }
        }

        private static (List<byte[]> Bodies, string? Error) ReadAll(FrameConnection frames)
        {
            List<byte[]> bodies = [];
            try
            {
                while (frames.ReadAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult() is { } body)
                {
                    bodies.Add(body.ToArray());
                }

                return (bodies, null);
            }
            catch (FrameException error)
            {
                return (bodies, error.Message);
            }
        }

        private static byte[] Framed(IReadOnlyList<byte[]> bodies)
        {
            if (bodies.Count == 0)
            {
                return [];
            }

            var stream = new MemoryStream();
            var frames = new FrameConnection(stream, LockdProtocol.MaxMessageBytes);
            foreach (byte[] body in bodies)
            {
                frames.Buffer(body);
            }

            frames.FlushAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();
            return stream.ToArray();
        }
    }

    private sealed class TrickleStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, 3)], cancellationToken);
    }
}
