using System.Text.Json.Serialization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;
using Cluster.Linux;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Commands.Pki;

/// <summary>A node's part of <c>clusterctl pki renew-all</c>. The key stays, so one rename is the whole change.</summary>
internal sealed class RenewalStep
{
    private readonly PeerName _name;
    private readonly PeerTlsFiles _files;
    private readonly string _data;
    private readonly string _socket;

    /// <exception cref="CliException">The node has no certificate.</exception>
    public RenewalStep(NodePlaces places)
    {
        string path = Path.Combine(places.Configuration, Share.Configuration);
        var root = new YamlMap(YamlFile.Read(path), "", new ConfigErrors(path));
        YamlMap tls = root.Map("peerTls");
        string PathOf(string key) => tls.FullPath(key, places.Configuration) ?? throw new CliException(
            ExitCode.Refused, $"{path} has no peerTls.{key}, so there is nothing to renew. Set up TLS first.");
        _name = new PeerName(root.Text("cluster") ?? "", root.Text("node"));
        _files = new PeerTlsFiles(PathOf("ca"), PathOf("certificate"), PathOf("key"));
        _data = root.FullPath("dataDirectory", places.Configuration) ?? places.Data;
        _socket = root.Map("api").FullPath("socket", places.Configuration) ?? places.ApiSocket;
    }

    public async Task<RenewalFacts> ReadAsync(CancellationToken cancellation)
    {
        string text = CertificateFolder.ReadText(_files.Certificate);
        if (text.Contains("PRIVATE KEY", StringComparison.Ordinal))
        {
            throw new CliException(ExitCode.Refused, $"{_files.Certificate} also holds a key. Move that to a file of its own.");
        }

        var facts = new RenewalFacts(text, false, [], [.. RevocationList.Read(RevocationList.PathIn(_data)).Entries]);
        try
        {
            using ApiClient api = NodePlaces.Connect(_socket);
            (ClusterDocument cluster, _) =
                await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
            return facts with
            {
                IsQuorate = cluster.Quorum.Quorate,
                Members = cluster.Nodes.ToDictionary(
                    node => node.Name, node => node.Addresses.Count > 0 ? NodeMove.Parse(node.Addresses[0]).Host : node.Name),
            };
        }
        catch (CliException)
        {
            // A daemon whose certificate has expired does not start.
            return facts;
        }
    }

    /// <exception cref="CertificateException">The daemon would refuse the certificate. The old one stays.</exception>
    public void Install(string certificate)
    {
        string path = File.ResolveLinkTarget(_files.Certificate, returnFinalTarget: true)?.FullName ?? _files.Certificate;
        string draft = $"{path}.{Guid.NewGuid():N}";
        try
        {
            PrivateFiles.Create(draft, certificate, PrivateFiles.Readable);
            _ = PeerCredentials.Load(_files with { Certificate = draft }, _name);
            AtomicFile.Commit(draft, path, Durability.ContentAndNameSynced);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}

/// <summary>What a node reports before a renewal.</summary>
/// <param name="Certificate">Its certificate in PEM.</param>
/// <param name="IsQuorate">Whether its daemon runs and has quorum.</param>
/// <param name="Members">The host of each node, by name; empty if its daemon does not answer.</param>
/// <param name="Revoked">The revocations that it knows.</param>
internal sealed record RenewalFacts(
    string Certificate, bool IsQuorate, Dictionary<string, string> Members, CertificateIdentity[] Revoked);

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RenewalFacts))]
internal sealed partial class RenewalJson : JsonSerializerContext;
