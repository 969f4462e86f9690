using System.Globalization;
using Cluster.Linux;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>This machine's kernel, through sysfs.</summary>
internal sealed class KernelFiles : IKernel
{
    private const string Spaces = "/sys/kernel/dlm";
    private const long TableKeptMs = 500;

    private (string Text, long UntilMs) _tcp = ("", 0);

    /// <summary>Also counts a lock space that is being freed.</summary>
    public static bool HasLockSpaces => Directory.EnumerateDirectories(Spaces).Any();

    /// <summary>GFS2 is in sysfs as CLUSTER:NAME from before it creates its lock space until it has released that.</summary>
    public static Gfs2State Gfs2Of(string space, string top = "/sys/fs/gfs2")
    {
        string? folder = Array.Find(
            Directory.Exists(top) ? Directory.GetDirectories(top) : [],
            each => Path.GetFileName(each).Split(':', 2) is [_, string name] && name == space);
        return folder is null ? Gfs2State.None
            : BestEffort.ReadText($"{folder}/withdraw")?.Trim() == "0" ? Gfs2State.Healthy
            : Gfs2State.Withdrawn;
    }

    public void Apply(KernelEffect effect)
    {
        switch (effect)
        {
            case KernelEffect.Stop stop:
                Write(stop.Space, "control", "0");
                break;
            case KernelEffect.Start start when !IsSuccessor(start.Space):
                Write(start.Space, "control", "1");
                break;
            case KernelEffect.SetId set:
                Write(set.Space, "id", set.Id.ToString(CultureInfo.InvariantCulture));
                break;
            case KernelEffect.Answer answer when answer.Error != MountError.None || !IsSuccessor(answer.Space):
                Answer(answer);
                break;
            case KernelEffect.AddNode add:
                ConfigFs.AddNode(add.Space, add.Node);
                break;
            case KernelEffect.RemoveNode remove:
                ConfigFs.RemoveNode(remove.Space, remove.Node, remove.LeaveValue);
                break;
            case KernelEffect.RemoveSpace remove:
                ConfigFs.RemoveSpace(remove.Space);
                break;
            case KernelEffect.AddComms add:
                ConfigFs.AddComms(add.Node, KernelAddress.Parse(add.Address));
                break;
            case KernelEffect.RemoveComms remove:
                ConfigFs.RemoveComms(remove.Node);
                break;
        }
    }

    // The first flag of recover_status is set when all members have replied.
    public bool HasReachedPeers(Effect.CheckPeers check) =>
        BestEffort.ReadText($"{Spaces}/{check.Space}/recover_status")?.Trim() is not (null or "0")
        || check.OrConnectedTo?.Select(KernelAddress.Parse)
            .All(peer => peer.IsSctp ? HasSctpPath(peer) == true : TcpTable.IsConnected(ReadTcp(), peer.ToString())) == true;

    public bool IsCutFrom(string address) => KernelAddress.Parse(address) is { IsSctp: true } peer
        ? HasSctpPath(peer) == false
        : TcpTable.IsRetransmitting(RecentTcp(), address);

    public Input.Lingers? FindLingering() =>
        Directory.GetDirectories(Spaces) is [string last] && ProcFs.IsThreadBlockedIn("dlm_midcomms_shutdown") != false
            ? CommsStates.Awaited(Path.GetFileName(last))
            : null;

    public KernelSurvey Survey()
    {
        // The last lock space stays in sysfs for seconds after its release, while the kernel closes its connections.
        bool isClosing = HasLockSpaces && ProcFs.IsThreadBlockedIn("dlm_midcomms_shutdown") == true;
        List<FoundSpace> found = [];
        foreach (string folder in Directory.GetDirectories(Spaces))
        {
            string name = Path.GetFileName(folder);
            if (IdOf(name) is { } id && (id == "0" || !isClosing))
            {
                found.Add(new FoundSpace(name, id != "0", ConfigFs.NodesOf(name), Gfs2Of(name)));
            }
        }

        return new KernelSurvey(found, ConfigFs.CommsNodes());
    }

    public bool? IsCallerWaiting() => ProcFs.IsThreadBlockedIn("do_uevent");

    // One reading serves all peers of a report.
    private string RecentTcp()
    {
        if (Environment.TickCount64 >= _tcp.UntilMs)
        {
            _tcp = (ReadTcp(), Environment.TickCount64 + TableKeptMs);
        }

        return _tcp.Text;
    }

    private static string ReadTcp() => BestEffort.ReadText("/proc/net/tcp") + BestEffort.ReadText("/proc/net/tcp6");

    private static bool? HasSctpPath(KernelAddress peer) =>
        BestEffort.ReadText($"{SctpTable.Folder}/assocs") is { } associations
        && BestEffort.ReadText($"{SctpTable.Folder}/remaddr") is { } paths
            ? SctpTable.IsConnected(associations, paths, peer)
            : null;

    // A lock space that was answered ahead can be released and created again before its events are read.
    private static bool IsSuccessor(string space) => IdOf(space) == "0";

    // Null only if the lock space is gone: its group is left on that.
    private static string? IdOf(string space)
    {
        try
        {
            return File.ReadAllText($"{Spaces}/{space}/id").Trim();
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException || e.HResult == Libc.ENODEV)
        {
            return null;
        }
    }

    private static void Answer(KernelEffect.Answer answer)
    {
        if (answer.Error != MountError.None)
        {
            // The caller gets only an errno, and mount(8) sends its user to dmesg.
            _ = KernelCalls.Write("/dev/kmsg", $"<27>cluster-dlmd: {answer}\n");
        }

        Write(answer.Space, "event_done", (-(int)answer.Error).ToString(CultureInfo.InvariantCulture));
    }

    private static void Write(string space, string file, string value)
    {
        string path = $"{Spaces}/{space}/{file}";
        if (KernelCalls.Write(path, value) is not (0 or Libc.ENOENT or Libc.ENODEV or Libc.EINVAL) and int errno)
        {
            throw KernelCalls.Failure($"write {value} to {path}", errno);
        }
    }
}
