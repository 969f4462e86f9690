using System.Reflection;
using Cluster.Fencing.Ipmi.Commands;
using Cluster.Fencing.Ipmi.Identity;
using Cluster.Fencing.Ipmi.Rmcp;
using Cluster.Fencing.Ipmi.Session;
using Cluster.Tests.Support.Fuzzing;

namespace Cluster.Fencing.Ipmi.Tests;

[Tier(Tier.Default)]
public sealed class IpmiPacketFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Any_packet_is_read_or_ignored_even_with_a_valid_HMAC()
    {
        var report = Fuzz.Run(new Target(), executions: 5000, output.WriteLine);

        Assert.True(report.Edges > report.SeedEdges + 20, report.ToString());
    }

    private sealed class Target : IFuzzTarget
    {
        private const uint ConsoleSession = 0x01020304;
        private static readonly byte[] Key = [.. Enumerable.Range(1, 20).Select(value => (byte)value)];
        private static readonly CipherSuite[] Suites = [CipherSuite.Suite3, CipherSuite.Suite17];
        private static readonly PayloadType[] Replies = [PayloadType.OpenSessionResponse, PayloadType.Rakp2, PayloadType.Rakp4];

        private static readonly IpmiOptions Options = new(
            "bmc.invalid", 623, [], "", Suites, IpmiOptions.Operator, TimeSpan.FromSeconds(1), []);

        public string Name => "ipmi-packets";

        public IEnumerable<(Assembly, string)> Traced => [(typeof(IpmiMessage).Assembly, "Cluster.Fencing.Ipmi.")];

        public IEnumerable<byte[]> Seeds()
        {
            byte[] head = [1, RmcpStatus.Ok, 4, 0, 4, 3, 2, 1];
            var algorithms = SetupMessages.OpenSession(1, 4, ConsoleSession, CipherSuite.Suite17)[8..];
            byte[] records = [0xC0, 3, 1, 0x41, 0x81, 0xC1, 0x80, 1, 2, 3, 1, 0xC0, 17, 3, 0x44, 0x81];
            var status = Response(ChassisStatus.Request, 1, [0x21, 0x10, 0x40]);
            return
            [
                SetupPacket.Encode(PayloadType.OpenSessionResponse, [.. head, 0x99, 0, 0, 0, .. algorithms]),
                SetupPacket.Encode(PayloadType.Rakp2, [.. head, .. Key, .. Key, .. Key, 1, 2, 3, 4]),
                SetupPacket.Encode(PayloadType.Rakp4, [.. head, .. Key[..16]]),
                Capabilities(),
                SetupPacket.Encode(PayloadType.Ipmi, Response(ChannelCipherSuites.Request(0), 1, [1, .. records])),
                status,
                .. Suites.Select(suite => Cipher(suite).Seal(ConsoleSession, 1, status, Key.AsSpan(0, 16))),
            ];
        }

        public void Check(byte[] input)
        {
            CheckMessage(input);
            CheckSurvey(input);
            foreach (var suite in Suites)
            {
                CheckSealed(input, suite);
            }

            foreach (var type in Replies)
            {
                if (SetupPacket.TryDecode(input, type, out var payload))
                {
                    Assert.True(SetupPacket.TryDecode(SetupPacket.Encode(type, payload), type, out var again));
                    Assert.True(payload.SequenceEqual(again));
                    CheckReply(SetupReply.Decode(payload));
                }
            }
        }

        private static void CheckMessage(byte[] message)
        {
            var lenient = IpmiMessage.Decode(message, checksums: false);
            Assert.True(lenient is null || lenient.Data.Length == message.Length - 8);
            if (IpmiMessage.Decode(message) is not null)
            {
                Assert.NotNull(lenient);
                Assert.Equal(0, message.Sum(value => value) % 256);
            }
        }

        private static void CheckReply(SetupReply? reply)
        {
            foreach (var suite in Suites)
            {
                if (reply?.OpenedWith(suite) is { } session)
                {
                    Assert.True(session != 0 && reply.Status == RmcpStatus.Ok);
                    Assert.Null(reply.OpenedWith(Suites.Single(other => other != suite)));
                }

                // A short proof would be easier to guess.
                Assert.Equal(suite.IntegrityLength, reply?.Rakp4(suite)?.Length ?? suite.IntegrityLength);
                if (reply?.Rakp2(suite) is var (random, guid, proof))
                {
                    Assert.Equal((16, 16, suite.HashLength), (random.Length, guid.Length, proof.Length));
                    Assert.Equal(BmcIdentity.IsGuid(guid), Guid.TryParse(BmcIdentity.From(guid).ToString(), out _));
                }
            }

            var isForAnother = reply is { Status: RmcpStatus.Ok, ConsoleSession: not ConsoleSession };
            Assert.False(isForAnother && reply!.Answers(1, ConsoleSession));
        }

        // The input as the answer to the first question, and as the answer to every question for cipher suites.
        private static void CheckSurvey(byte[] packet)
        {
            Fuzz.UnlessRefused<object, IpmiException>(() => new BmcSurvey(Options).Take(packet));
            var survey = new BmcSurvey(Options);
            Assert.True(survey.Take(Capabilities()));
            const int SequenceAt = 20;
            var page = packet.ToArray();
            for (var step = 1; survey.Take(page); step++)
            {
                Assert.InRange(step, 1, ChannelCipherSuites.MaxPages);
                page[page[4] == RmcpHeader.AuthenticationNone ? SequenceAt - 2 : SequenceAt] += 4;
            }

            Assert.Equal(survey.IsDone, survey.Question() is null);
            Assert.True(survey.Suites.All(id => packet.Contains((byte)id) || page.Contains((byte)id)));
        }

        // A BMC has the key, so whatever it sends has a valid HMAC.
        private static void CheckSealed(byte[] packet, CipherSuite suite)
        {
            var end = packet.Length - suite.IntegrityLength;
            if (end < RmcpHeader.Length)
            {
                Assert.Null(Cipher(suite).Open(ConsoleSession, packet, out _));
                return;
            }

            var code = suite.Hmac(Key, packet.AsSpan(RmcpHeader.Length..end));
            byte[] signed = [.. packet[..end], .. code[..suite.IntegrityLength]];
            var cipher = Cipher(suite);
            Assert.True(packet.AsSpan().SequenceEqual(signed) || cipher.Open(ConsoleSession, packet, out _) is null);
            if (cipher.Open(ConsoleSession, signed, out var number) is { } message)
            {
                var resealed = cipher.Seal(ConsoleSession, number, message, Key.AsSpan(0, 16));
                Assert.Equal(message, cipher.Open(ConsoleSession, resealed, out var again));
                Assert.Equal(number, again);
                CheckMessage(message);
            }
        }

        private static SessionCipher Cipher(CipherSuite suite) => new(suite, Key, Key);

        private static byte[] Capabilities() => SessionlessPacket.Encode(
            Response(ChannelCapabilities.Request(IpmiOptions.Operator), 0, [1, 0x80, 4, 2, 0, 0, 0, 0]));

        // A response has the layout of a request, with the addresses swapped and a completion code before the data.
        private static byte[] Response(IpmiRequest request, byte sequence, byte[] data)
        {
            var message = IpmiMessage.Encode(
                request with { Function = request.Function + 1, Data = [CompletionCode.Ok, .. data] }, sequence);
            var shift = (byte)(message[3] - message[0]);
            (message[0], message[3]) = (message[3], message[0]);
            message[2] -= shift;
            message[^1] += shift;
            return message;
        }
    }
}
