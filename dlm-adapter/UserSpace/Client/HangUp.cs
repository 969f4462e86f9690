using System.Net.Sockets;
using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// Asks the kernel whether the other end of a connection has hung up (poll(2)). It knows that as soon as the other process has ended, whatever is still
/// to be read before.
/// </summary>
internal static class HangUp
{
    private const short Over = Libc.POLLRDHUP | Libc.POLLERR | Libc.POLLHUP | Libc.POLLNVAL;

    public static unsafe bool IsSeen(Socket socket)
    {
        SafeSocketHandle handle = socket.SafeHandle;
        bool isBorrowed = false;
        try
        {
            handle.DangerousAddRef(ref isBorrowed);
            Libc.PollRequest entry = new() { Descriptor = (int)handle.DangerousGetHandle(), Events = Libc.POLLRDHUP };
            return Libc.poll(&entry, 1, 0) > 0 && (entry.Returned & Over) != 0;
        }
        catch (ObjectDisposedException)
        {
            return true; // this end has
        }
        finally
        {
            if (isBorrowed)
            {
                handle.DangerousRelease();
            }
        }
    }
}
