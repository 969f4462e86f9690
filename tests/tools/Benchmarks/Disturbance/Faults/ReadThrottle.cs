using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Holds one process to 100 reads and 10 MB a second from the disk of a folder, in a cgroup of its own.</summary>
internal sealed class ReadThrottle : IDisposable
{
    private readonly string _group;
    private readonly string _formerGroup;

    public ReadThrottle(int process, string folder)
    {
        string device = $"/sys/dev/block/{SystemCommand.Run("stat", ["--format=%Hd:%Ld", folder]).Trim()}";
        if (!Directory.Exists(device))
        {
            throw new IOException($"{folder} is not on a block device; set TMPDIR to a folder that is");
        }

        // The kernel must resolve the "..", because the path leads through a link.
        string disk = SystemCommand.Run("cat", [device + (File.Exists($"{device}/partition") ? "/../dev" : "/dev")]).Trim();
        string controller = Directory.Exists("/sys/fs/cgroup/blkio") ? "blkio" : "";
        string root = Path.Combine("/sys/fs/cgroup", controller);
        _formerGroup = root + File.ReadLines($"/proc/{process}/cgroup")
            .Select(line => line.Split(':', 3)).First(each => each[1] == controller)[2];

        // In cgroup v2, a group with processes can't pass a controller on to its children.
        _group = Directory.CreateDirectory($"{(controller.Length > 0 ? _formerGroup : root)}/cluster-bench-{process}").FullName;
        try
        {
            if (controller.Length > 0)
            {
                File.WriteAllText($"{_group}/blkio.throttle.read_bps_device", $"{disk} 10000000");
                File.WriteAllText($"{_group}/blkio.throttle.read_iops_device", $"{disk} 100");
            }
            else
            {
                File.WriteAllText($"{_group}/io.max", $"{disk} rbps=10000000 riops=100");
            }

            File.WriteAllText($"{_group}/cgroup.procs", $"{process}");
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        foreach (string process in File.ReadAllLines($"{_group}/cgroup.procs"))
        {
            File.WriteAllText($"{_formerGroup}/cgroup.procs", process);
        }

        Directory.Delete(_group);
    }
}
