using System.Reflection;
using Cluster.Fencing.Ipmi.Commands;
using Cluster.Fencing.Ipmi.Identity;
using Cluster.Fencing.Ipmi.Rmcp;
using Cluster.Tests.Support.Fuzzing;

namespace Cluster.Fencing.Ipmi.Tests;

[Tier(Tier.Default)]
public sealed class FruFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Any_inventory_is_read_in_bounded_steps_and_yields_only_text()
    {
        var report = Fuzz.Run(new Target(), executions: 5000, output.WriteLine);

        Assert.True(report.Edges > report.SeedEdges + 10, report.ToString());
    }

    [Theory]
    [InlineData("BD-1\n234", "BD-1?234")]
    [InlineData("\u001b[2JBD\01\u009b", "?[2JBD?1?")]
    [InlineData("BD-1234\r\n\0 ", "BD-1234")]
    public void A_serial_number_can_neither_forge_a_log_line_nor_steer_a_terminal(string stored, string read)
    {
        var image = FruImage.Of(board: stored);

        Assert.Equal(read, FruInventory.Serial(image, FruInventory.HeaderLength, image.AsSpan(FruInventory.HeaderLength)));
    }

    /// <summary>An input is the answer to Get FRU Inventory Area Info, the length of each read, and the inventory.</summary>
    private sealed class Target : IFuzzTarget
    {
        private const int ImageAt = 4;

        // The area info, the header, and three areas of the greatest length, byte by byte.
        private const int MaxRequests = 1 + 8 + (3 * (2 + (255 * 8)));

        public string Name => "ipmi-fru";

        public IEnumerable<(Assembly, string)> Traced => [(typeof(FruSerials).Assembly, "Cluster.Fencing.Ipmi.")];

        public IEnumerable<byte[]> Seeds() =>
        [
            [0, 8, 0, 16, .. FruImage.Of("CH-1234", "BD-5678", "PR-9012")],
            [0, 8, 1, 16, .. FruImage.Of(board: "BD-5678")],
        ];

        public void Check(byte[] input)
        {
            if (input.Length >= ImageAt)
            {
                Read(input[..ImageAt], input[ImageAt..]);
                Read(input[..ImageAt], WithChecksums(input[ImageAt..]));
            }
        }

        private static void Read(byte[] bmc, byte[] image)
        {
            var requests = 0;
            var (serials, board) = FruSerials.RunAsync(Answer).GetAwaiter().GetResult();
            Assert.InRange(serials.Count, 0, 3);
            Assert.True(board.Length == 0 || serials.Contains(board));
            Assert.True(serials.All(serial => serial.Length is > 0 and <= 126));
            var shown = BmcIdentity.From([], serials, board).ToString();
            Assert.False(shown.Any(char.IsControl), "a serial number has a control character");

            Task<IpmiResponse> Answer(IpmiRequest request)
            {
                Assert.True(++requests <= MaxRequests, "the reader does not stop");
                var data = bmc[..3];
                if (request.Data is [_, var low, var high, _])
                {
                    var at = Math.Min(image.Length, (low | (high << 8)) * (1 + (bmc[2] & 1)));
                    data = [bmc[3], .. image.AsSpan(at, Math.Min(bmc[3], image.Length - at))];
                }

                return Task.FromResult(new IpmiResponse(0, request.Command, 0, CompletionCode.Ok, data));
            }
        }

        // Few mutations would keep the checksums right.
        private static byte[] WithChecksums(byte[] image)
        {
            Correct(0, FruInventory.HeaderLength);
            foreach (var start in image.Skip(2).Take(3).Select(units => units * 8).Where(at => at > 0 && at + 1 < image.Length))
            {
                Correct(start, image[start + 1] * 8);
            }

            return image;

            void Correct(int start, int length)
            {
                if (length > 0 && start + length <= image.Length)
                {
                    image[start + length - 1] -= (byte)image.Skip(start).Take(length).Sum(value => value);
                }
            }
        }
    }
}
