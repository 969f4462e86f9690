using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>What the lock manager's users expect: libdlm's links in /dev/misc, and OCFS2's cluster stack.</summary>
internal sealed class ClientSetup(ILogger logger)
{
    private const string Links = "/dev/misc";
    private const string Ocfs2Module = "ocfs2_stack_user";

    public void Start()
    {
        foreach (FileInfo device in new DirectoryInfo("/dev").GetFiles("dlm*"))
        {
            Link(device.Name, isPresent: true);
        }

        if (Directory.Exists($"/sys/module/{Ocfs2Module}"))
        {
            SelectOcfs2Stack();
        }
    }

    public void Take(Uevent uevent)
    {
        if (uevent is { Subsystem: "misc", Action: "add" or "remove", Name: ['d', 'l', 'm', '_' or '-', ..] })
        {
            Link(uevent.Name, isPresent: uevent.Action == "add");
        }
        else if (uevent is { Subsystem: "module", Action: "add", Name: Ocfs2Module })
        {
            SelectOcfs2Stack();
        }
    }

    // mount.ocfs2 selects it too, but mkfs, fsck and tunefs do not. It can't change while a volume of o2cb is mounted.
    private void SelectOcfs2Stack()
    {
        if (KernelCalls.Write("/sys/fs/ocfs2/cluster_stack", "pcmk") is not 0 and int errno)
        {
            Log.SetupFailed(logger, KernelCalls.Failure("select OCFS2's cluster stack pcmk", errno).Message);
        }
    }

    private void Link(string device, bool isPresent)
    {
        string link = $"{Links}/{device}";
        try
        {
            Directory.CreateDirectory(Links);
            if (isPresent)
            {
                File.CreateSymbolicLink(link, $"../{device}");
            }
            else
            {
                File.Delete(link);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (isPresent && !File.Exists(link)) // Else udev was first.
            {
                Log.SetupFailed(logger, $"can't create {link}: {e.Message}");
            }
        }
    }
}
