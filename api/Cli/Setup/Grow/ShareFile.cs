using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>The file that <c>clusterctl share</c> writes, and the key in it. A repeated run keeps the key.</summary>
internal sealed class ShareFile
{
    private readonly CertificateAuthority _authority;
    private (string Certificate, string Key) _own = ("", "");

    /// <exception cref="CliException">Another file is in its place.</exception>
    public ShareFile(string folder, string node, CertificateAuthority authority)
    {
        (_authority, Path) = (authority, System.IO.Path.Combine(folder, $"{node}.share"));
        Share? present = File.Exists(Path) ? Share.Parse(PrivateFiles.Read(Path, Share.MaxLength), Path) : null;
        if (present is not null && (present.Cluster != authority.ClusterId || present.Node != node))
        {
            throw new CliException(
                ExitCode.Usage, $"{Path} is for {present.Node} of cluster {present.Cluster}. Name another folder with --out.");
        }

        Earlier = present?.Joining is null ? null : present;

        // Fails before the cluster is changed.
        string probe = System.IO.Path.GetFullPath($"{Path}.{System.IO.Path.GetRandomFileName()}");
        PrivateFiles.Create(probe, "", PrivateFiles.OwnerOnly);
        File.Delete(probe);
    }

    public string Path { get; }

    /// <summary>What an earlier run wrote; null for nothing.</summary>
    public Share? Earlier { get; }

    /// <summary>Adds the node's certificate to a request, with the proof of its key that the daemon asks for.</summary>
    public ShareRequest Sign(ShareRequest request, ShareAnswer plan)
    {
        if (Earlier is { } earlier && earlier.Id == plan.Id)
        {
            _own = (earlier.Files[Share.CertificateOf(request.Name)], earlier.Files[Share.KeyOf(request.Name)]);
        }
        else
        {
            string[] hosts = [.. plan.Addresses.Select(address => NodeMove.Parse(address).Host).Distinct()];
            using X509Certificate2 issued =
                _authority.Issue(request.Name, hosts, CertificateAuthority.DefaultNodeDays, DateTimeOffset.UtcNow);
            using ECDsa key = issued.GetECDsaPrivateKey()!;
            _own = (issued.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
        }

        JoinRequest join =
            new() { Name = request.Name, Addresses = plan.Addresses, Arbiter = plan.IsArbiter, SignedAt = plan.Now };
        return request with
        {
            Certificate = _own.Certificate,
            SignedAt = plan.Now,
            Signature = Convert.ToBase64String(NodeKey.Sign(_own.Key, join.SignedText())),
        };
    }

    /// <summary>Completes a member's draft, and writes it.</summary>
    public Share Write(Share draft)
    {
        Share share = draft with
        {
            Files = new SortedDictionary<string, string>(draft.Files.ToDictionary(), StringComparer.Ordinal)
            {
                [Share.CertificateOf(draft.Node)] = _own.Certificate,
                [Share.KeyOf(draft.Node)] = _own.Key,
            },
        };
        PrivateFiles.Replace(System.IO.Path.GetFullPath(Path), share.ToJson(), PrivateFiles.OwnerOnly);
        return share;
    }
}
