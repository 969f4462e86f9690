using System.Text;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>Writes what makes a guest: its disks, QEMU's command line, and what <c>guest-init.sh</c> reads.</summary>
internal sealed class GuestFiles
{
    /// <summary>Where QEMU's user-mode network delivers the port that it forwards from the host.</summary>
    public const string ApiHost = "10.0.2.15";

    public const string SerialSocket = "serial.sock";
    public const string NetworkSocket = "network.sock";

    /// <summary>
    /// The second line spares the emulator work. It translates code for each address at which it runs, so random addresses would
    /// have it translate libc again for every process. A guest that the host holds up must not take its clock for broken.
    /// </summary>
    private const string KernelOptions = "console=ttyS0 quiet panic=-1 net.ifnames=0 ipv6.disable=1 "
        + "norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests tsc=reliable no_timer_check nowatchdog";

    private readonly GuestClusterOptions _options;
    private readonly string[] _programs;
    private readonly string? _runtime;
    private readonly string[] _shares;

    /// <exception cref="FileNotFoundException">A program is not built.</exception>
    public GuestFiles(GuestClusterOptions options)
    {
        _options = options;
        string[] programs = [ProgramPaths.Clusterd, ProgramPaths.ClusterDlmd, ProgramPaths.Lockd, ProgramPaths.Clusterctl];
        _programs = [.. programs.Select(Resolve)];
        _runtime = Programs.Find("dotnet") is { } dotnet ? Path.GetDirectoryName(Resolve(dotnet)) : null;
        string?[] folders = [GuestImage.Folder, _runtime, .. _programs.Select(Path.GetDirectoryName), .. options.Shares];

        // Sorted, so that a folder is mounted before those inside it.
        _shares = [.. new SortedSet<string>(folders.OfType<string>().Select(path => path.TrimEnd('/')), StringComparer.Ordinal)];
    }

    /// <summary>What each boot runs once it takes commands.</summary>
    public string StartUp => string.Join(
        '\n',
        _options.BootScript,
        _options.WithDaemons ? "svc start clusterd; svc wait clusterd; svc start cluster-dlmd" : "",
        _options.WithLockd ? "svc start lockd" : "",
        _options.WithWorkload ? "svc start workload" : "");

    public string SharedDisk(int number) => Path.Combine(_options.Folder, $"shared{number}.img");

    public void WriteCommon()
    {
        Directory.CreateDirectory(_options.Folder);
        foreach (string script in (string[])["guest-init.sh", "guest-svc.sh"])
        {
            using Stream source = typeof(GuestFiles).Assembly.GetManifestResourceStream(script)!;
            using FileStream target = File.Create(Path.Combine(_options.Folder, script));
            source.CopyTo(target);
        }

        for (int number = 0; number < _options.SharedDisks; number++)
        {
            using FileStream disk = File.Create(SharedDisk(number));
            disk.SetLength((long)_options.SharedDiskMiB << 20);
        }
    }

    /// <summary>Returns the script that powers the guest on, in its node's folder.</summary>
    public string Write(Guest guest)
    {
        NodeDefinition node = guest.Node;
        Directory.CreateDirectory(Path.Combine(node.Folder, "jobs"));
        string disk = Path.Combine(node.Folder, "disk.img");
        string[] files = _options.OwnDisk.Files is { } folder ? ["-d", folder] : [];
        SystemCommand.Run(
            "mke2fs", ["-q", "-t", "ext4", "-E", "lazy_journal_init,root_owner=0:0", .. files, disk, $"{_options.OwnDisk.MiB}M"]);
        File.WriteAllText(Path.Combine(node.Folder, "machine"), Machine(guest));
        WriteServices(node);
        return $"""
            #!/bin/bash
            echo $$ > pgid.new && mv pgid.new pgid
            exec {GuestImage.Emulator} {string.Join(" \\\n  ", Emulation(guest))}

            """;
    }

    private static string Resolve(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(path);

    private static string Quote(string word) => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    /// <summary>A path as a value in one of QEMU's lists of properties.</summary>
    private static string Value(string path) => Quote(path.Replace(",", ",,", StringComparison.Ordinal));

    private List<string> Emulation(Guest guest)
    {
        string kernel = Path.Combine(GuestImage.Folder, guest.Kernel);

        // The host's page cache plays the disk: all guests see a write once it is acknowledged, and it survives their power.
        const string Disk = "if=none,format=raw,cache=unsafe,file.locking=off";
        string service = _options.HostService is var (address, port)
            ? $",guestfwd=tcp:{address}-cmd:{Value($"socat -lf /dev/null STDIO TCP:127.0.0.1:{port},nodelay")}"
            : "";
        List<string> options =
        [
            $"-accel tcg -cpu Westmere -m {_options.MemoryMiB} -nodefaults -display none -no-reboot -serial stdio",
            $"-kernel {Quote($"{kernel}/vmlinux")} -initrd {Quote($"{kernel}/initrd")}",
            $"-append 'NODE={guest.Name} {KernelOptions}'",
            $"-chardev socket,id=host,path={SerialSocket} -device virtio-serial-pci,max_ports=2",
            "-device virtserialport,chardev=host",
            $"-netdev stream,id=guests,server=off,addr.type=unix,addr.path={NetworkSocket}",
            $"-device virtio-net-pci,netdev=guests,romfile=,mac={GuestNetwork.MacOf(guest.Node.Id)}",
            $"-netdev user,id=api,restrict=on,ipv6=off,hostfwd=tcp:127.0.0.1:{guest.Node.ApiPort}-:{guest.Node.ApiPort}{service}",
            "-device virtio-net-pci,netdev=api,romfile=",
            "-virtfs local,path=..,mount_tag=host,security_model=none",
            $"-drive id=root,{Disk},readonly=on,file={Value($"{GuestImage.Folder}/root.img")} -device virtio-blk-pci,drive=root",
            $"-drive id=own,{Disk},file=disk.img -device virtio-blk-pci,drive=own",
        ];
        for (int number = 0; number < _options.SharedDisks; number++)
        {
            options.Add($"-drive id=shared{number},{Disk},file={Value(SharedDisk(number))}");
            options.Add($"-device virtio-blk-pci,drive=shared{number},share-rw=on");
        }

        if (_options.WithIdentities)
        {
            options.Add($"-uuid {guest.Node.SystemGuid}");
        }

        options.AddRange(_shares.Select((share, number) =>
            $"-virtfs local,path={Value(share)},mount_tag=share{number},security_model=none,readonly=on,multidevs=remap"));
        return options;
    }

    private string Machine(Guest guest)
    {
        StringBuilder script = new();
        void Add(string line) => script.Append(line).Append('\n');
        Add($"export NODE_ID={guest.Node.Id} API_PORT={guest.Node.ApiPort} DOTNET_ROOT={Quote(_runtime ?? "")}");

        // For development builds: under emulation, compiling a method again costs more than it gains.
        Add("export DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCounting=0 DOTNET_EnableDiagnostics=0");

        // A thread that spins takes the guest's only CPU from the one that it waits for.
        Add("export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0");
        Add($"""
            ip -batch - <<END
            address add {guest.Address}/24 dev eth0
            address add {ApiHost}/24 dev eth1
            link set eth0 up
            link set eth1 up
            neighbour add {GuestNetwork.AddressOf(BmcGateway.Port)} lladdr {GuestNetwork.MacOf(BmcGateway.Port)} dev eth0
            END
            """);
        foreach ((int number, string share) in _shares.Index())
        {
            Add($"mkdir -p {Quote(share)}; mount -t 9p -o ro,trans=virtio,cache=loose,msize=262144 share{number} {Quote(share)}");
        }

        Add($"ln -s {Quote(Path.Combine(GuestImage.Folder, guest.Kernel))}/lib/modules/* /lib/modules/");
        Add($"ln -s {string.Join(' ', _programs.Select(Quote))} /usr/local/bin/");
        return script.ToString();
    }

    private void WriteServices(NodeDefinition node)
    {
        string folder = Directory.CreateDirectory(Path.Combine(node.Folder, "services")).FullName;
        void Service(string name, string command) => File.WriteAllText(Path.Combine(folder, name), command + "\n");
        const string Membership = "--membership-socket /run/cluster/members.sock";
        Service("clusterd", "exec clusterd --config /etc/cluster/clusterd.yaml");
        Service("cluster-dlmd", "exec cluster-dlmd");
        Service(
            "lockd",
            $"exec nice -n 5 lockd {Membership} --client-socket /run/lockd/lockd.sock "
            + $"--listen {node.Hosts[0]}:{node.LockdPort} --space {LocalCluster.UserSpaceSpace}");
        Service("workload", $"""
            cd /host/{node.Name}
            until [ -S /run/lockd/lockd.sock ]; do sleep 0.5; done
            nice -n 5 clusterctl demo workload --node {node.Name} --nodes {_options.Kernels.Count} {Membership} \
              --lockd-socket /run/lockd/lockd.sock --listen {node.Hosts[0]}:{node.InProcessPort} --shared /host/shared \
              --journal workload.journal --stop-file /host/stop --workers 1 --pause-ms 500 && touch workload.ended
            """);
    }
}
