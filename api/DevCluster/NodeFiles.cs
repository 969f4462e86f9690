using System.Text;
using Cluster.Transport.Security;

namespace Cluster.Tests.DevCluster;

/// <summary>Writes what a node needs to boot: configuration, secrets, boot script, power switch.</summary>
internal static class NodeFiles
{
    private const int CertificateDays = 365;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The cluster's id.</summary>
    public const string ClusterId = "dev";

    /// <summary>Written before any node's own files: the CA, in a folder that no node sees.</summary>
    public static void WriteAuthority(LocalClusterOptions options)
    {
        if (!options.PlainLinks)
        {
            CertificateFolder.CreateAuthority(AuthorityFolder(options), ClusterId, CertificateDays, DateTimeOffset.UtcNow);
        }
    }

    public static void Write(NodeDefinition node, LocalClusterOptions options, string sharedFolder)
    {
        if (!options.PlainLinks)
        {
            CertificateFolder.IssueNode(
                AuthorityFolder(options), Path.Combine(node.Folder, "pki"), node.Name, node.Hosts, CertificateDays, DateTimeOffset.UtcNow);
        }

        Directory.CreateDirectory(Path.Combine(node.Folder, "run"));
        Directory.CreateDirectory(Path.Combine(node.Folder, "secrets"));
        if (options.Machines is { } guests)
        {
            node.Power.Install(guests.Prepare(node));
        }
        else
        {
            node.Power.InstallMachine(options.Boot?.Invoke(node) ?? BootScript(node, options, sharedFolder), node.NamespacePath);
        }
    }

    /// <summary>Written once the BMCs' ports are known.</summary>
    public static void WriteConfiguration(
        NodeDefinition node,
        LocalCluster cluster,
        IReadOnlyDictionary<string, BmcPlace> bmcs,
        IReadOnlyDictionary<string, BmcPlace> seconds)
    {
        LocalClusterOptions options = cluster.Options;
        WriteFile(
            Path.Combine(node.Folder, "secrets", "bmc"),
            options.BmcTrouble == BmcTrouble.WrongPassword ? "not-the-password" : LocalCluster.BmcPassword,
            Private);
        StringBuilder yaml = new();
        yaml.AppendLine($"cluster: {ClusterId}");
        yaml.AppendLine($"node: {node.Name}");
        bool isFounder = cluster.Founders.Contains(node);
        if (!isFounder)
        {
            yaml.AppendLine("joined: true");
        }

        yaml.AppendLine("nodes:");
        foreach (NodeDefinition peer in isFounder ? cluster.Founders : [.. cluster.Founders, node])
        {
            string role = isFounder && peer.Id == options.Arbiter ? ", arbiter: true" : "";
            yaml.AppendLine($"  - {{ id: {peer.Id}, name: {peer.Name}, {Addresses(peer, options)}{role} }}");
        }

        yaml.AppendLine("dataDirectory: ./data");
        yaml.Append(Engines.Line(options.Engine));
        yaml.AppendLine(options.PlainLinks
            ? "peerTls: plain"
            : $"peerTls: {{ ca: ./pki/ca.crt, certificate: ./pki/{node.Name}.crt, key: ./pki/{node.Name}.key }}");
        yaml.AppendLine("api:");
        yaml.AppendLine($"  listen: \"{options.Machines?.ApiHost ?? "127.0.0.1"}:{node.ApiPort}\"");
        yaml.Append(options.Machines is null ? "" : "  allowPlainRemote: true\n");
        yaml.AppendLine($"  advertise: \"http://127.0.0.1:{node.ApiPort}\"");
        yaml.AppendLine("  socket: ./run/api.sock");
        yaml.AppendLine($"  anonymous: {options.AnonymousRole}");
        yaml.AppendLine("members:");
        yaml.AppendLine("  socket: ./run/members.sock");
        yaml.AppendLine($"timing: {Timing(options)}");
        yaml.AppendLine("fencing:");
        yaml.AppendLine($"  onDown: {options.OnDown}");
        yaml.AppendLine($"  attemptDeadline: {options.AttemptDeadline}");
        yaml.Append(options.WithFenceLimits ? "" : "  windowMax: 100000\n  rebootsMax: 100000\n");
        if (options.WithIdentities)
        {
            yaml.AppendLine($"  identities: [{node.SystemGuid}]");
        }

        yaml.AppendLine(options.WithFenceDevices ? "  devices:" : "  devices: []");
        foreach (NodeDefinition target in options.WithFenceDevices ? cluster.Nodes : [])
        {
            WriteDevice(yaml, options, $"bmc-{target.Name}", target, level: 1, bmcs[target.Name], options.BmcProtocol);
            if (seconds.TryGetValue(target.Name, out BmcPlace? second))
            {
                WriteDevice(yaml, options, $"second-{target.Name}", target, level: 2, second, model: null);
            }
        }

        yaml.Append(options.MoreConfiguration);
        WriteFile(Path.Combine(node.Folder, "clusterd.yaml"), yaml.ToString(), Private);
    }

    private static string Timing(LocalClusterOptions options)
    {
        string keys = options.Timing.StartsWith('{') ? options.Timing.Trim('{', '}', ' ') : $"profile: {options.Timing}";
        return options.Tolerance is { } tolerance
            ? $"{{ {keys}, tolerance: {(long)tolerance.TotalMilliseconds}ms }}"
            : options.Timing;
    }

    private static void WriteDevice(
        StringBuilder yaml, LocalClusterOptions options, string name, NodeDefinition target, int level, BmcPlace place,
        BmcModel? model)
    {
        yaml.AppendLine($"    - name: {name}");
        yaml.AppendLine($"      agent: {model?.Agent ?? "ipmi"}");
        yaml.AppendLine($"      targets: [{target.Name}]");
        yaml.AppendLine($"      level: {level}");
        yaml.AppendLine("      parameters:");
        yaml.AppendLine($"        address: {options.HostOf(place.At.Address.ToString())}");
        yaml.AppendLine($"        port: \"{place.At.Port}\"");
        yaml.AppendLine($"        user: {LocalCluster.BmcUser}");
        yaml.AppendLine("        password: \"file:./secrets/bmc\"");
        yaml.AppendLine(model is not null ? $"        fingerprint: \"{place.Fingerprint}\"" : "        cipherSuite: \"3\"");
    }

    private static string Addresses(NodeDefinition peer, LocalClusterOptions options)
    {
        string[] addresses = [.. peer.Hosts.Select(host => $"\"{options.HostOf(host)}:{peer.PeerPort}\"")];
        return addresses.Length == 1 ? $"address: {addresses[0]}" : $"addresses: [{string.Join(", ", addresses)}]";
    }

    private static string AuthorityFolder(LocalClusterOptions options) => Path.Combine(options.Folder, "pki");

    private static string BootScript(NodeDefinition node, LocalClusterOptions options, string sharedFolder)
    {
        StringBuilder script = new();
        script.AppendLine("#!/bin/bash");
        script.AppendLine("# Boots this node: setsid made this shell the leader of the node's process group.");
        script.AppendLine("echo $$ > pgid.new && mv pgid.new pgid");
        script.AppendLine("export DOTNET_gcServer=0 DOTNET_TieredPGO=0");
        script.AppendLine("# Ends with the node, or starts again what has ended (a lock manager ends when its node's incarnation does).");
        script.AppendLine("keep() { local log=$1; shift; while true; do \"$@\" >>\"$log\" 2>&1; [ $? -eq 0 ] && break; sleep 0.3; done; return 0; }");
        script.AppendLine($"keep clusterd.log {options.DaemonCommand(node)} --config clusterd.yaml &");
        if (options.WithLockd)
        {
            string lockd = options.LockdCommand(node);
            script.AppendLine(
                $"keep lockd.log {lockd} --membership-socket \"$PWD/run/members.sock\" --client-socket run/lockd.sock "
                + (node.Hosts.Count > 1 ? "--networks all " : "")
                + $"--listen {node.Hosts[0]}:{node.LockdPort} --space {LocalCluster.UserSpaceSpace} &");
        }

        if (options.WithSupervisor)
        {
            script.AppendLine($"""
                while true; do
                  if [ ! -e run/supervisor-held ]; then
                    HA_RSCTMP=$PWD/run HA_VARRUN=$PWD/run '{ProgramPaths.Clusterctl}' service supervise \
                      --endpoint "unix:$PWD/run/api.sock" --membership-socket "$PWD/run/members.sock" \
                      --state-directory "$PWD/run/services" &
                    echo $! >run/supervisor.pid
                    wait $!
                    echo "the supervisor has exited with $? at $(date -u +%T.%3N)"
                  fi
                  sleep 0.2
                done >>supervisor.log 2>&1 &
                """);
        }

        if (options.WithWorkload)
        {
            script.AppendLine(
                $"keep workload.log '{ProgramPaths.Clusterctl}' demo workload --node {node.Name} --nodes {options.NodeCount} --membership-socket \"$PWD/run/members.sock\" "
                + $"--pause-ms {options.WorkloadPauseMs} "
                + $"--lockd-socket run/lockd.sock --listen {node.Hosts[0]}:{node.InProcessPort} --shared '{sharedFolder}' --journal workload.journal --stop-file ../stop && touch workload.ended &");
        }

        script.AppendLine(options.MoreBoot?.Invoke(node));
        script.AppendLine("trap 'true' TERM");
        script.AppendLine("while [ -n \"$(jobs -pr)\" ]; do wait; done");
        return script.ToString();
    }

    private static void WriteFile(string path, string text, UnixFileMode mode)
    {
        using (FileStream file = new(path, new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = mode,
        }))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
        }

        File.SetUnixFileMode(path, mode);
    }
}
