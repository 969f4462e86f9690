using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Interim;

[CpuBound]
public sealed class TestimonyCostTests(ITestOutputHelper output)
{
    private const int Resources = 500_000;

    /// <summary>The times are only printed, and mean something only if the test runs alone.</summary>
    [Tier(Tier.Full)]
    [Fact]
    public void Testifying_about_a_million_locks_allocates_little_for_each()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        for (ulong each = 0; each < 2 * Resources; each++)
        {
            space.Request(1 + (each % 3), $"r{each / 2}", LockMode.PR);
            space.DeliverAll();
            space.Forget();
        }

        space.Kill(3);
        space.StopAll(1, 3);
        long allocated = Measure("testifying", () => space.Members.ToList().ForEach(
            member => space.Do(member, core => core.NoteUnfenced([new MemberId(3)]))));
        Testimony[] given = [.. space.Members.SelectMany(member => space[member].TakeChangedTestimonies()!)];
        Measure("encoding", () => output.WriteLine($"{TestimonyCodec.EncodeInPieces(given).Sum(piece => piece.Length)} bytes"));
        Measure("recovering", () =>
        {
            space.StartAll(2);
            space.DeliverAll();
        });

        Assert.Equal(2, space.Recovered.Count);
        Assert.Equal(Resources / 3, given.Sum(each => each.Locks.Count));
        Assert.InRange(allocated / (2 * Resources), 0, 100);
    }

    private long Measure(string what, Action work)
    {
        GC.Collect();
        (TimeSpan cpu, long bytes) = (Environment.CpuUsage.TotalTime, GC.GetAllocatedBytesForCurrentThread());
        work();
        (cpu, bytes) = (Environment.CpuUsage.TotalTime - cpu, GC.GetAllocatedBytesForCurrentThread() - bytes);
        output.WriteLine($"{what}: {cpu.TotalMilliseconds:F0} ms of CPU, {bytes} bytes allocated");
        return bytes;
    }
}
