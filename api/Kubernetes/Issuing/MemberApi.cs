using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Kubernetes.Issuing;

/// <summary>The issuer's connection to the cluster, as an admin. It stays with one member until that one fails.</summary>
internal sealed class MemberApi(int port, RoundLog log) : IDisposable
{
    private const int MaxTries = 3;

    private ApiClient? _client;
    private X509Certificate2? _user;
    private X509Certificate2? _root;
    private int _turn;

    /// <summary>Changes the drain and its label at once. A drain that an operator has begun gets no label.</summary>
    public static async Task DrainAsync(ApiClient api, string name, bool on, CancellationToken cancellation)
    {
        (NodeDocument member, _) =
            await api.GetAsync($"/v1/nodes/{name}", ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
        Dictionary<string, string> labels = new(member.Labels);
        if (!on)
        {
            labels.Remove(IssuerPlan.DrainLabel);
        }
        else if (!member.Draining)
        {
            labels[IssuerPlan.DrainLabel] = "true";
        }

        await ChangeAsync(api, name, new() { Draining = on, Labels = labels }, cancellation).ConfigureAwait(false);
    }

    /// <returns>Null if no member with quorum answered. Changes may follow only a read that succeeded.</returns>
    public async Task<IReadOnlyList<NodeDocument>?> ReadAsync(
        Roster roster, CertificateAuthority authority, CancellationToken cancellation)
    {
        for (int tries = Math.Min(MaxTries, roster.Members.Count); tries > 0; tries--)
        {
            try
            {
                _client ??= Connect(roster.Members[_turn % roster.Members.Count], authority);
                (NodeList list, _) = await _client
                    .GetListAsync("/v1/nodes?consistency=linearizable", ApiJson.Default.NodeList, cancellation)
                    .ConfigureAwait(false);
                return list.Nodes;
            }
            catch (CliException error)
            {
                log.Write(error.Message);
                Dispose();
                _turn = (_turn + 1) % roster.Members.Count;
            }
        }

        return null;
    }

    public Task AddAsync(string name, string address, CancellationToken cancellation) => _client!.PostAsync(
        "/v1/nodes",
        new NodeAddRequest { Who = Installation.Requester, Name = name, Addresses = [address] },
        ApiJson.Default.NodeAddRequest,
        ApiJson.Default.NodeDocument,
        null,
        cancellation);

    public Task MoveAsync(string name, string address, CancellationToken cancellation) =>
        ChangeAsync(_client!, name, new() { Addresses = [address] }, cancellation);

    public Task DrainAsync(string name, bool on, CancellationToken cancellation) => DrainAsync(_client!, name, on, cancellation);

    public Task CordonAsync(NodeDocument member, bool on, CancellationToken cancellation) =>
        CordonAsync(_client!, member, on, cancellation);

    public static Task CordonAsync(ApiClient api, NodeDocument member, bool on, CancellationToken cancellation) =>
        LabelAsync(api, member, Membership.NodeLabels.Cordoned, on ? "true" : null, cancellation);

    /// <summary>Refused if the member has changed since it was read, so no other label is overwritten.</summary>
    public static Task LabelAsync(ApiClient api, NodeDocument member, string key, string? value, CancellationToken cancellation)
    {
        Dictionary<string, string> labels = new(member.Labels) { [key] = value ?? "" };
        if (value is null)
        {
            labels.Remove(key);
        }

        return api.SendAsync(
            HttpMethod.Patch,
            $"/v1/nodes/{member.Name}",
            new NodeChangeRequest { Who = Installation.Requester, Labels = labels },
            ApiJson.Default.NodeChangeRequest,
            ApiJson.Default.NodeDocument,
            cancellation,
            ifMatch: member.Version);
    }

    public Task RemoveAsync(string name, CancellationToken cancellation) => _client!.DeleteAsync(
        $"/v1/nodes/{name}?who={Installation.Requester}&confirm={name}", ApiJson.Default.NodeDocument, cancellation);

    public void Dispose()
    {
        _client?.Dispose();
        _user?.Dispose();
        _root?.Dispose();
        _client = null;
    }

    private static async Task ChangeAsync(ApiClient api, string name, NodeChangeRequest change, CancellationToken cancellation) =>
        await api.SendAsync(
            HttpMethod.Patch,
            $"/v1/nodes/{name}",
            change with { Who = Installation.Requester },
            ApiJson.Default.NodeChangeRequest,
            ApiJson.Default.NodeDocument,
            cancellation).ConfigureAwait(false);

    private ApiClient Connect(RosterEntry member, CertificateAuthority authority)
    {
        _user = authority.IssueUser(Installation.Requester, "admin", CertificateAuthority.DefaultUserDays, DateTimeOffset.UtcNow);
        _root = X509CertificateLoader.LoadCertificate(authority.Certificate.RawData);
        var address = new IPEndPoint(IPEndPoint.Parse(member.Address).Address, port);
        return new ApiClient(Endpoint.Parse($"https://{address}"), new Access(null, _user, [_root]));
    }
}
