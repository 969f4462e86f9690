using System.Reflection;
using System.Text;
using Cluster.Tests.Support.Fuzzing;

namespace Cluster.Transport.Tests;

[Tier(Tier.Default)]
public sealed class LinkHelloFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Any_bytes_are_a_hello_or_an_answer_or_neither()
    {
        FuzzReport report = Fuzz.Run(new Target(), executions: 5000, output.WriteLine);

        Assert.True(report.Edges > report.SeedEdges + 20, report.ToString());
    }

    private sealed class Target : IFuzzTarget
    {
        private readonly LinkIdentity _listener = new() { ClusterId = "prod", Node = 1, Session = 7, ProtocolVersion = 1 };

        public string Name => "link-hello";

        public IEnumerable<(Assembly, string)> Traced =>
            new[] { typeof(LinkHello), typeof(LinkAnswer), typeof(Printable) }.Select(type => (type.Assembly, type.FullName!));

        public IEnumerable<byte[]> Seeds() =>
        [
            new LinkHello(_listener with { Node = 2 }, 1, default).Encode(),
            new LinkHello(_listener with { Addresses = ["a:1", "b:2"] }, 1, default) { Kind = HelloKind.Tls }.Encode(),
            new LinkAnswer(7, null).Encode(),
            new LinkAnswer(7, "another cluster").Encode(),
        ];

        public void Check(byte[] input)
        {
            if (LinkAnswer.TryDecode(input) is { } answer)
            {
                Check(answer);
            }

            if (LinkHello.TryDecode(input) is not { } hello)
            {
                return;
            }

            Assert.InRange(hello.Sender.Addresses.Count, 0, LinkIdentity.MaxAddresses);
            Check(new LinkAnswer(_listener.Session, hello.Mismatch(_listener)));
            LinkHello again = Assert.IsType<LinkHello>(LinkHello.TryDecode(hello.Encode()));
            Assert.Equal(hello, again with { Sender = again.Sender with { Addresses = hello.Sender.Addresses } });

            // Invalid UTF-8 grows when it is replaced, and an address that is then too long is not sent.
            Assert.Equal(
                hello.Sender.Addresses.Where(text => Encoding.UTF8.GetByteCount(text) <= LinkIdentity.MaxAddressBytes),
                again.Sender.Addresses);
        }

        private static void Check(LinkAnswer answer)
        {
            byte[] frame = answer.Encode();
            Assert.InRange(frame.Length, 1, LinkHello.MaxBytes);
            Assert.False(answer.Refusal?.Any(char.IsControl) ?? false, "a refusal has a control character");
            string? shown = answer.Refusal is null ? null : Printable.Of(answer.Refusal);
            Assert.Equal(answer with { Refusal = shown }, LinkAnswer.TryDecode(frame));
        }
    }
}
