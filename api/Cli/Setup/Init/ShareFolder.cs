using Cluster.Api.Cli.Http;
using Cluster.Runtime;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// The folder that <c>clusterctl init</c> makes. It is built under another name, and appears whole or not at all.
/// </summary>
/// <param name="path">Where it is to be.</param>
/// <param name="authority">The folder of an existing CA; null to create one in it.</param>
/// <param name="check">Null if this machine has no clusterd.</param>
internal sealed class ShareFolder(string path, string? authority, DaemonCheck? check)
{
    public const string AuthorityName = "ca";

    private readonly string _path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    public static string NameOf(NodeDescription node) => $"{node.Name}.share";

    /// <exception cref="CliException">Something is there already, or the daemon refuses a node's configuration.</exception>
    public async Task MakeAsync(ClusterInput input, CancellationToken cancellation)
    {
        RequireFree();
        string parent = Directory.CreateDirectory(Path.GetDirectoryName(_path)!).FullName;
        string draft = Path.Combine(parent, $".init-{Path.GetRandomFileName()}");
        Directory.CreateDirectory(draft, PrivateFiles.OwnerOnlyFolder);
        try
        {
            await FillAsync(draft, input, cancellation).ConfigureAwait(false);
            DataFolders.Sync(draft);
            RequireFree();
            if (Directory.Exists(_path))
            {
                Directory.Delete(_path, recursive: false);
            }

            Directory.Move(draft, _path);
            DataFolders.Sync(parent);
        }
        finally
        {
            if (Directory.Exists(draft))
            {
                Directory.Delete(draft, recursive: true);
            }
        }
    }

    private void RequireFree()
    {
        bool isReplaceable = Directory.Exists(_path) && new DirectoryInfo(_path).LinkTarget is null
            && _path != Environment.CurrentDirectory && !Directory.EnumerateFileSystemEntries(_path).Any();
        if (Path.Exists(_path) && !isReplaceable)
        {
            string existing = Path.Combine(path, AuthorityName);
            throw new CliException(
                ExitCode.Usage,
                $"{path} exists and is not overwritten. Name a new folder with --out"
                + (Directory.Exists(existing) ? $", and add --ca {existing} to keep the cluster's CA." : "."));
        }
    }

    private async Task FillAsync(string draft, ClusterInput input, CancellationToken cancellation)
    {
        ClusterDescription cluster = input.Description;
        string signer = Signer(draft, cluster.Cluster);
        string scratch = Path.Combine(draft, ".scratch");
        HashSet<(string?, string?, string)> checkedKinds = [];
        foreach (NodeDescription node in cluster.Nodes)
        {
            cancellation.ThrowIfCancellationRequested();
            Share share = ShareOf(input, node, signer, scratch);
            PrivateFiles.Create(Path.Combine(draft, NameOf(node)), share.ToJson(), PrivateFiles.OwnerOnly);

            // The files of two nodes differ only in their names and addresses, and in these.
            string own = node.Identities.Count + node.Daemon.Count > 0 ? node.Name : "";
            if (check is not null && checkedKinds.Add((node.Watchdog, node.PoisonPill, own)))
            {
                await check.RunAsync(share, Path.Combine(scratch, "check"), cancellation).ConfigureAwait(false);
            }

            Directory.Delete(scratch, recursive: true);
        }

        if (input.FencingText is { } text)
        {
            PrivateFiles.Create(Path.Combine(draft, Share.Fencing), text, Share.ModeOf(Share.Fencing));
        }
    }

    /// <summary>The folder of the CA that signs.</summary>
    private string Signer(string draft, string cluster)
    {
        if (authority is null)
        {
            string created = Path.Combine(draft, AuthorityName);
            CertificateFolder.CreateAuthority(created, cluster, CertificateAuthority.DefaultDays, DateTimeOffset.UtcNow);
            DataFolders.Sync(created);
            return created;
        }

        using CertificateAuthority existing = CertificateFolder.OpenAuthority(authority);
        return existing.ClusterId == cluster ? authority : throw new CliException(
            ExitCode.Usage,
            $"{authority} holds the CA of cluster {existing.ClusterId}, not of {cluster}. Omit --ca to create one.");
    }

    private static Share ShareOf(ClusterInput input, NodeDescription node, string signer, string scratch)
    {
        ClusterDescription cluster = input.Description;
        string[] hosts = [.. node.Addresses.Select(address => address.Host).Distinct()];
        CertificateFolder.IssueNode(
            signer, Path.Combine(scratch, "pki"), node.Name, hosts, CertificateAuthority.DefaultNodeDays, DateTimeOffset.UtcNow);
        var files = new SortedDictionary<string, string>(input.Secrets.Files, StringComparer.Ordinal)
        {
            [Share.Configuration] = NodeFiles.Configuration(cluster, node),
        };
        foreach (string name in (string[])[Share.Authority, Share.CertificateOf(node.Name), Share.KeyOf(node.Name)])
        {
            files[name] = File.ReadAllText(Path.Combine(scratch, name));
        }

        if (NodeFiles.LockdOptions(cluster, node) is { } options)
        {
            files[Share.LockdOptions] = options;
        }

        if (input.FencingText is { } fencing)
        {
            files[Share.Fencing] = fencing;
        }

        return Share.Of(cluster.Cluster, node.Name, node.Id, hosts[0], files);
    }
}
