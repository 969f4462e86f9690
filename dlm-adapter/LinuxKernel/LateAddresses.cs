using System.Net;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.LinuxKernel;

/// <summary>Waits for addresses and names that come late in a boot, because the kernel keeps those that it is given.</summary>
internal static class LateAddresses
{
    // A network that is down must not keep the node from mounting over another.
    private static readonly TimeSpan s_forAll = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the addresses once the machine has them all.</summary>
    public static async Task<IPAddress[]> AllAsync(IReadOnlyList<IPAddress> addresses, CancellationToken cancellation)
    {
        while (!addresses.All(NodeAddresses.IsLocal))
        {
            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }

        return [.. addresses];
    }

    /// <summary>Waits briefly for all <paramref name="count"/> addresses of the node, and without a limit for one.</summary>
    public static async Task<IPAddress[]> OfNodeAsync(int count, Func<Task<IPAddress[]>> find, CancellationToken cancellation)
    {
        Task enough = Task.Delay(s_forAll, cancellation);
        while (true)
        {
            IPAddress[] local = await find().ConfigureAwait(false);
            if (local.Length >= count || (local.Length > 0 && enough.IsCompleted))
            {
                return local;
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }
    }
}
