using System.Globalization;

namespace Cluster.Benchmarks.Scale.Rigs;

/// <summary>The kernel's counts for a daemon and its network namespace, which mean the same for every system.</summary>
/// <param name="Packets">Frames sent to other nodes, with TCP's acknowledgements and keepalives, and ARP.</param>
/// <param name="Bytes">Their bytes, with all headers.</param>
/// <param name="DevicePackets">Frames sent on the network of the BMCs.</param>
/// <param name="CpuMs">User and system time.</param>
/// <param name="TcpEnds">Established TCP sockets at the end; a connection has two.</param>
/// <param name="ResidentMb">The resident set at the end.</param>
/// <param name="ProportionalMb">The same with shared pages by share.</param>
internal sealed record NodeUsage(
    double Packets, double Bytes, double DevicePackets, double CpuMs, double TcpEnds, double ResidentMb, double ProportionalMb)
{
    // Columns of proc_net(5), counted from the line's label.
    private const int SentBytes = 9;
    private const int SentPackets = 10;
    private const int Established = 9;

    /// <summary>Null when the process has ended.</summary>
    public static NodeUsage? TryRead(int process)
    {
        try
        {
            string[] interfaces = File.ReadAllLines($"/proc/{process}/net/dev");
            string[] memory = File.ReadAllLines($"/proc/{process}/smaps_rollup");
            return new NodeUsage(
                Field(interfaces, "c0", SentPackets),
                Field(interfaces, "c0", SentBytes),
                Field(interfaces, "management", SentPackets),
                ThreadUsage.WholeSeconds(process) * 1000,
                Field(File.ReadAllLines($"/proc/{process}/net/snmp"), "Tcp", Established),
                Field(memory, "Rss", 1) / 1024,
                Field(memory, "Pss", 1) / 1024);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Computes each figure by one rule, such as a sum.</summary>
    public static NodeUsage Combine(Func<Func<NodeUsage, double>, double> rule) => new(
        rule(each => each.Packets),
        rule(each => each.Bytes),
        rule(each => each.DevicePackets),
        rule(each => each.CpuMs),
        rule(each => each.TcpEnds),
        rule(each => each.ResidentMb),
        rule(each => each.ProportionalMb));

    public NodeUsage Since(NodeUsage earlier) => this with
    {
        Packets = Packets - earlier.Packets,
        Bytes = Bytes - earlier.Bytes,
        DevicePackets = DevicePackets - earlier.DevicePackets,
        CpuMs = CpuMs - earlier.CpuMs,
    };

    private static double Field(string[] lines, string label, int column) => double.Parse(
        lines.Select(line => line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries))
            .LastOrDefault(fields => fields[0] == label)?[column] ?? throw new IOException($"the kernel reports no {label}"),
        CultureInfo.InvariantCulture);
}
