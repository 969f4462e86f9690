using Cluster.Locks.Contract;
using Cluster.Locks.InProcess.Tests;

namespace Cluster.Locks.Clients.Tests;

/// <summary>A conversion's deadline holds while its master is silent, whether or not that has granted it.</summary>
public sealed class SilentMasterTests
{
    private static readonly LockRequestOptions s_withValue = new() { Flags = LockFlags.ValBlk };
    private static readonly LockRequestOptions s_brief = s_withValue with { Timeout = TimeSpan.FromMilliseconds(200) };

    [Theory]
    [InlineData(0, LockMode.PW)]
    [InlineData(1, LockMode.PW)]
    [InlineData(1, LockMode.PR)]
    public async Task A_conversion_ends_in_time_and_the_former_mode_is_restored(int unreachable, LockMode former)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        byte[] value = [.. Enumerable.Repeat((byte)7, 32)];
        HeldLock master = await cluster[0].Lock("r", LockMode.EX, s_withValue);
        master.SetValueBlock(value);
        await master.ConvertAsync(LockMode.NL, s_withValue);
        HeldLock held = await cluster[1].Lock("r", former, s_withValue);
        cluster[unreachable].Wire.Cut();

        for (int attempt = 0; attempt < 2; attempt++)
        {
            Task conversion = held.ConvertAsync(LockMode.EX, s_brief).AsTask();
            await Assert.ThrowsAsync<LockTimeoutException>(() => Eventually.Ends(conversion, "the timeout"));
        }

        Assert.Equal(former, held.Mode);
        cluster[unreachable].Wire.Heal();
        await Eventually.Ends(held.ConvertAsync(former, s_withValue).AsTask(), "a later conversion", cluster.Describe);
        HeldLock reader = await Eventually.Ends(cluster[0].Lock("r", LockMode.CR, s_withValue), "a reader", cluster.Describe);
        Assert.Equal(value, reader.ValueBlock.ToArray());
        Assert.True(reader.IsValueValid);
    }
}
