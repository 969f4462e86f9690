using System.Diagnostics;
using System.Globalization;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Detection;

/// <summary>One corosync daemon in a namespace, with a <c>/run</c> and a state folder of its own, and the tool that is told of each new membership.</summary>
internal sealed class CorosyncNode(int id, string folder, NamespaceNetwork network, string totem, int nodes) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<(int Members, long At)> _heard = [];
    private Process? _daemon;
    private Process? _ear;

    public int Id => id;

    /// <summary>The shell command that starts the daemon, without its options.</summary>
    public string Command { get; init; } = "corosync";

    /// <summary>What the configuration has for a node's IP address.</summary>
    public Func<string, string> HostOf { get; init; } = address => address;

    public int ProcessId => _daemon!.Id;

    public bool IsListening => _ear is { HasExited: false };

    /// <summary>How many members it counts now; 0 before it told.</summary>
    public int Members
    {
        get
        {
            lock (_gate)
            {
                return _heard.Count == 0 ? 0 : _heard[^1].Members;
            }
        }
    }

    /// <summary>How many memberships it told of since a moment, and in how many of them somebody was missing.</summary>
    public (int Changes, int Short) Since(long moment)
    {
        lock (_gate)
        {
            return (_heard.Count(heard => heard.At > moment), _heard.Count(heard => heard.At > moment && heard.Members < nodes));
        }
    }

    /// <summary>The size of the smallest quorate membership that it reported after a moment.</summary>
    public int SmallestQuorum(long after)
    {
        lock (_gate)
        {
            return _heard.Where(heard => heard.At > after && heard.Members > nodes / 2)
                .Min(heard => (int?)heard.Members) ?? nodes;
        }
    }

    /// <summary>When it first told, after a moment, that a node is missing; null when it did not.</summary>
    public long? HeardMissing(long after)
    {
        lock (_gate)
        {
            return _heard.Where(heard => heard.At > after && heard.Members < nodes).Select(heard => (long?)heard.At).FirstOrDefault();
        }
    }

    /// <summary>Starts the daemon.</summary>
    public void Start()
    {
        Directory.CreateDirectory(Path.Combine(folder, "lib"));
        File.WriteAllText(Path.Combine(folder, "corosync.conf"), Configuration(folder, totem, nodes, HostOf));
        string script = $"mount -t tmpfs tmpfs /run && mkdir -p /run/corosync && mount --bind '{folder}/lib' /var/lib/corosync && exec {Command} -f -c '{folder}/corosync.conf'";
        _daemon = Launch("unshare", ["-m", "--", "/bin/sh", "-c", script]);
    }

    /// <summary>Starts the tool; it needs a daemon that serves.</summary>
    /// <returns>Whether the tool stayed.</returns>
    public async Task<bool> ListenAsync(CancellationToken cancellation)
    {
        EndEar();
        _ear = Launch("stdbuf", ["-oL", "corosync-quorumtool", "-m"]);
        await Task.Delay(300, cancellation);
        return IsListening;
    }

    public void Kill()
    {
        _daemon!.Kill();
        _daemon.WaitForExit();
        EndEar();

        // A killed daemon leaves the buffers of its clients and of its black box behind.
        Array.ForEach(Directory.GetDirectories("/dev/shm", $"qb-{ProcessId}-*"), path => Directory.Delete(path, recursive: true));
        Array.ForEach(Directory.GetFiles("/dev/shm", $"qb-corosync-{ProcessId}-*"), File.Delete);
        lock (_gate)
        {
            _heard.Clear();
        }
    }

    /// <summary>How often its log holds a text.</summary>
    public int CountInLog(string text) => File.Exists(Path.Combine(folder, "log"))
        ? File.ReadLines(Path.Combine(folder, "log")).Count(line => line.Contains(text, StringComparison.Ordinal))
        : 0;

    public void Dispose()
    {
        EndEar();
        if (_daemon is { HasExited: false })
        {
            Kill();
        }

        _daemon?.Dispose();
    }

    private Process Launch(string program, string[] arguments)
    {
        Process process = network.Node(id).Enter(() => Process.Start(new ProcessStartInfo(Programs.Find(program) ?? program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!);
        process.OutputDataReceived += (_, line) => Hear(line.Data, Stopwatch.GetTimestamp());
        process.ErrorDataReceived += static (_, _) => { };
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
        return process;
    }

    private void EndEar()
    {
        if (_ear is { HasExited: false })
        {
            _ear.Kill();
            _ear.WaitForExit();
        }

        _ear?.Dispose();
        _ear = null;
    }

    /// <summary>A line of the tool's: <c>Nodes:            3</c>.</summary>
    private void Hear(string? line, long at)
    {
        if (line is not null && line.StartsWith("Nodes:", StringComparison.Ordinal)
            && int.TryParse(line.AsSpan("Nodes:".Length), NumberStyles.AllowLeadingWhite, CultureInfo.InvariantCulture, out int members))
        {
            lock (_gate)
            {
                _heard.Add((members, at));
            }
        }
    }

    /// <summary>The text of corosync.conf, with the log in a folder and further lines for the section totem.</summary>
    public static string Configuration(string folder, string totem, int nodes, Func<string, string> hostOf)
    {
        string list = string.Concat(Enumerable.Range(1, nodes).Select(each => string.Create(
            CultureInfo.InvariantCulture, $"  node {{\n    ring0_addr: {hostOf(NamespaceNetwork.Address(each, 0))}\n    nodeid: {each}\n    name: n{each}\n  }}\n")));
        return $$"""
            totem {
              version: 2
              cluster_name: bench
              transport: knet
            {{totem}}}
            nodelist {
            {{list}}}
            quorum {
              provider: corosync_votequorum
            }
            logging {
              to_logfile: yes
              logfile: {{folder}}/log
              to_syslog: no
              to_stderr: no
              timestamp: hires
            }

            """;
    }
}
