using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cluster.Linux;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>The lock manager's tree in configfs. Adding replaces what is there; removing may be repeated.</summary>
internal static class ConfigFs
{
    private const string Top = "/sys/kernel/config/dlm";
    private const string Settings = $"{Top}/cluster";
    private const string Comms = $"{Settings}/comms";
    private const string Spaces = $"{Settings}/spaces";

    public static bool IsPresent => Directory.Exists(Top);

    public static bool IsLocal(uint node) =>
        Directory.Exists($"{Comms}/{node}") && File.ReadAllText($"{Comms}/{node}/local").Trim() == "1";

    /// <summary>Only while the kernel has no lock space: it does not expect its own comms entry to go.</summary>
    public static void Clear()
    {
        Array.ForEach(Entries(Spaces), RemoveSpace);
        Array.ForEach(CommsNodes(), RemoveComms);
    }

    public static void SetCluster(string name, bool isSctp)
    {
        Make(Settings);
        Set($"{Settings}/cluster_name", name);

        // Without the callbacks no file system learns of a failed node.
        Set($"{Settings}/recover_callbacks", "1");
        Set($"{Settings}/protocol", isSctp ? "1" : "0");
        Set($"{Settings}/tcp_port", Text(Peer.Port));
    }

    /// <summary>From here on the kernel creates lock spaces, while dlm-monitor is open.</summary>
    public static void AddLocalComms(uint node, KernelAddress address)
    {
        AddComms(node, address);
        Set($"{Comms}/{node}/local", "1");
    }

    public static void AddComms(uint node, KernelAddress address)
    {
        RemoveComms(node);
        Make($"{Comms}/{node}");
        Check(KernelCalls.Write($"{Comms}/{node}/nodeid", Text(node)), $"set the id of {Comms}/{node}");
        foreach (IPAddress each in address.All)
        {
            Check(KernelCalls.Write($"{Comms}/{node}/addr", SocketAddressOf(each)), $"add address {each} to {Comms}/{node}");
        }
    }

    public static void RemoveComms(uint node) => Remove($"{Comms}/{node}");

    public static uint[] CommsNodes() => Numbers(Comms);

    public static uint[] NodesOf(string space) => Numbers($"{Spaces}/{space}/nodes");

    /// <summary>After the node's comms entry: the kernel notes which entry the node has when its id is written.</summary>
    public static void AddNode(string space, uint node)
    {
        string folder = $"{Spaces}/{space}/nodes/{node}";
        Make($"{Spaces}/{space}");
        Remove(folder);
        Make(folder);
        Check(KernelCalls.Write($"{folder}/nodeid", Text(node)), $"set the id of {folder}");
    }

    public static void RemoveNode(string space, uint node, uint leaveValue)
    {
        string folder = $"{Spaces}/{space}/nodes/{node}";
        if (leaveValue != 0)
        {
            Set($"{folder}/release_recover", Text(leaveValue));
        }

        Remove(folder);
    }

    /// <summary>Only a node's folder shows it; a version would miss backports. Needs <see cref="AddLocalComms"/>.</summary>
    public static bool HasReleaseRecover(uint self)
    {
        const string Probe = "!probe"; // No lock space with this name is joined.
        AddNode(Probe, self);
        bool isThere = File.Exists($"{Spaces}/{Probe}/nodes/{self}/release_recover");
        RemoveSpace(Probe);
        return isThere;
    }

    public static void RemoveSpace(string space)
    {
        Array.ForEach(NodesOf(space), node => RemoveNode(space, node, 0));
        Remove($"{Spaces}/{space}");
    }

    /// <summary>A <c>sockaddr_storage</c> with port 0: the kernel compares callers' addresses without their ports.</summary>
    public static byte[] SocketAddressOf(IPAddress address)
    {
        byte[] storage = new byte[128];
        bool isIPv6 = address.AddressFamily == AddressFamily.InterNetworkV6;
        BitConverter.GetBytes((ushort)(isIPv6 ? 10 : 2)).CopyTo(storage, 0);
        address.GetAddressBytes().CopyTo(storage, isIPv6 ? 8 : 4);
        BitConverter.GetBytes(isIPv6 ? (uint)address.ScopeId : 0).CopyTo(storage, 24);
        return storage;
    }

    private static string[] Entries(string folder) =>
        Directory.Exists(folder) ? [.. new DirectoryInfo(folder).GetDirectories().Select(entry => entry.Name)] : [];

    private static uint[] Numbers(string folder) =>
        [.. Entries(folder).Select(name => uint.TryParse(name, out uint number) ? number : 0).Where(number => number != 0)];

    private static string Text(uint number) => number.ToString(CultureInfo.InvariantCulture);

    // Port and protocol are busy whenever a mount is being tried, so they are written only if they differ.
    private static void Set(string path, string value)
    {
        if (BestEffort.ReadText(path)?.TrimEnd('\n') != value)
        {
            Check(KernelCalls.Write(path, value), $"write {value} to {path}");
        }
    }

    private static void Make(string folder) => Check(KernelCalls.MakeFolder(folder), $"create {folder}", Libc.EEXIST);

    private static void Remove(string folder) => Check(KernelCalls.RemoveFolder(folder), $"remove {folder}", Libc.ENOENT);

    private static void Check(int errno, string what, int harmless = 0)
    {
        if (errno != 0 && errno != harmless)
        {
            throw KernelCalls.Failure(what, errno);
        }
    }
}
