using System.Reflection;
using Cluster.Fencing.Ipmi.Rmcp;
using Cluster.Tests.Support.Fuzzing;

namespace Cluster.Fencing.Ipmi.Tests;

[Tier(Tier.Full)]
public sealed class FuzzSearchTests
{
    private const int MaxExecutions = 200_000;

    [Fact]
    public void A_fault_behind_four_magic_bytes_is_found_with_coverage_and_not_without()
    {
        var guided = new FuzzSearch(new Planted(), seed: 1).Run(done => done < MaxExecutions);
        var blind = new FuzzSearch(new Blind(), seed: 1).Run(done => done < guided.Executions);

        Assert.Matches("(?s)planted.*./cluster fuzz planted --input '06....070611.{20}'$", guided.Failure);
        Assert.Equal(new FuzzReport(guided.Executions, 0, 0, 0, null), blind);
    }

    [Fact]
    public void The_same_seed_gives_the_same_search()
    {
        static FuzzReport Search() => new FuzzSearch(new Planted(), seed: 2).Run(done => done < 3000);

        var first = Search();

        Assert.NotEqual(0, first.Kept);
        Assert.Equal(first, Search());
    }

    [Fact]
    public void An_allocation_that_a_length_field_dictates_is_a_finding()
    {
        var report = new FuzzSearch(new Wasteful(), seed: 1).Run(done => done < MaxExecutions);

        Assert.Contains("bytes were allocated", report.Failure, StringComparison.Ordinal);
    }

    private class Blind : IFuzzTarget
    {
        public string Name => "planted";

        public virtual IEnumerable<(Assembly, string)> Traced => [];

        public IEnumerable<byte[]> Seeds() => [new byte[16]];

        public virtual void Check(byte[] input)
        {
            if (SetupPacket.TryDecode(input, PayloadType.OpenSessionResponse, out _))
            {
                throw new InvalidOperationException("planted");
            }
        }
    }

    private sealed class Planted : Blind
    {
        public override IEnumerable<(Assembly, string)> Traced => [(typeof(SetupPacket).Assembly, "Cluster.Fencing.Ipmi.Rmcp.")];
    }

    private sealed class Wasteful : Blind
    {
        public override void Check(byte[] input) => GC.KeepAlive(new byte[input.FirstOrDefault() << 14]);
    }
}
