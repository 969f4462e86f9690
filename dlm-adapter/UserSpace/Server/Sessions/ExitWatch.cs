using System.Globalization;
using System.Runtime.InteropServices;
using Cluster.Client.Processes;
using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Finds which of many processes have ended, with one poll(2) of their pidfds. Only /proc counts as evidence; it is read for a
/// process that is new, has no pidfd, or whose pidfd is ready. For one caller.
/// </summary>
/// <param name="maxDescriptor">No pidfd with a higher number is kept, which leaves the rest to connections.</param>
internal sealed class ExitWatch(long maxDescriptor) : IDisposable
{
    private readonly Dictionary<ProcessIdentity, int> _descriptors = [];
    private readonly List<Libc.PollRequest> _requests = [];

    /// <summary>A quarter of RLIMIT_NOFILE; 0 if that is not known.</summary>
    public static long SpareDescriptors() =>
        BestEffort.ReadText("/proc/self/limits")?.Split("Max open files") is [_, string rest]
        && long.TryParse(rest.TrimStart().Split(' ')[0], CultureInfo.InvariantCulture, out long limit) ? limit / 4 : 0;

    /// <summary>Watches exactly these from now on, and returns those that have ended.</summary>
    public unsafe HashSet<ProcessIdentity> FindEnded(HashSet<ProcessIdentity> processes)
    {
        KeepOnly(processes);
        _requests.Clear();
        foreach (ProcessIdentity process in processes)
        {
            if (!_descriptors.TryGetValue(process, out int descriptor))
            {
                _descriptors.Add(process, descriptor = Open(process));
            }

            _requests.Add(new Libc.PollRequest { Descriptor = descriptor, Events = Libc.POLLIN });
        }

        bool hasFailed;
        fixed (Libc.PollRequest* first = CollectionsMarshal.AsSpan(_requests))
        {
            hasFailed = Libc.poll(first, (nuint)_requests.Count, 0) < 0;
        }

        bool MayHaveEnded(int index) => hasFailed || _requests[index] is { Descriptor: < 0 } or { Returned: not 0 };
        return [.. processes.Where((process, index) => MayHaveEnded(index) && process.HasEnded())];
    }

    public void Dispose() => KeepOnly([]);

    private void KeepOnly(HashSet<ProcessIdentity> processes)
    {
        foreach ((ProcessIdentity process, int descriptor) in _descriptors)
        {
            if (!processes.Contains(process) && _descriptors.Remove(process) && descriptor >= 0)
            {
                _ = Libc.close(descriptor);
            }
        }
    }

    // The start time is compared afterwards, so the descriptor is not that of a later process with the same number.
    private int Open(ProcessIdentity process)
    {
        int descriptor = (int)Libc.syscall(Libc.SYS_pidfd_open, process.Id, 0, 0, 0);
        if (descriptor >= 0 && (descriptor > maxDescriptor || process.HasEnded()))
        {
            _ = Libc.close(descriptor);
            return -1;
        }

        return descriptor;
    }
}
