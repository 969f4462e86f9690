using System.Net;
using Cluster.Api.Contract;

namespace Cluster.Api.Server.Configuration;

/// <content>Where the API listens, and whom it lets in.</content>
internal static partial class ConfigurationFile
{
    private const ApiRole Nobody = 0;

    private static readonly IReadOnlyDictionary<string, ApiRole> AnonymousRoles = new SortedDictionary<string, ApiRole>(StringComparer.Ordinal)
    {
        ["none"] = Nobody,
        ["viewer"] = ApiRole.Viewer,
        ["operator"] = ApiRole.Operator,
        ["admin"] = ApiRole.Admin,
    };

    private static ApiConfiguration? ReadApi(YamlMap map, string directory)
    {
        string listenText = map.Text("listen") ?? "127.0.0.1:7200";
        bool plain = map.Flag("allowPlainRemote", false);
        string? advertiseText = map.Text("advertise");
        string socket = SocketPath(map, "/run/cluster/api.sock", directory);
        ApiRole? anonymous = map.Word("anonymous", AnonymousRoles);
        ApiTlsFiles? tls = map.Has("tls") ? ReadApiTls(map.Map("tls"), directory) : null;
        int connections = map.Number("maxConnections", 16, ApiConfiguration.MostConnections) ?? ApiConfiguration.MostConnections;
        map.Close();
        if (HostText.Listener(listenText) is not { } written || !listenText.Contains(':', StringComparison.Ordinal))
        {
            map.Error("listen", $"'{listenText}' is not an address; write host:port, e.g. 127.0.0.1:7201 or \"[::1]:7201\"");
            return null;
        }

        // A name may stand for any address, so the rules take it for the wildcard.
        var name = written as DnsEndPoint;
        IPEndPoint listen = name is null ? (IPEndPoint)written : new IPEndPoint(IPAddress.Any, name.Port);
        if (listen.Port == 0 && !listenText.EndsWith(":0", StringComparison.Ordinal))
        {
            map.ErrorUnlessInUse("listen", $"'{listenText}' is not an address with a port; write IP:port, e.g. \"[::1]:7201\"");
        }

        bool isLoopback = IPAddress.IsLoopback(listen.Address);
        if (!plain && tls is null && !isLoopback)
        {
            map.Error(
                "listen",
                $"'{listenText}' is not a loopback address, and the API there is not encrypted: an eavesdropper could read the tokens and fence nodes. "
                + "Set api.tls: { certificate: n1.crt, key: n1.key } (the node's own certificate will do), listen on 127.0.0.1, "
                + "or set api.allowPlainRemote: true on a trusted network");
        }

        string scheme = tls is null ? "http" : "https";
        if (!Uri.TryCreate(advertiseText ?? $"{scheme}://{(name is null ? listen.ToString() : listenText)}", UriKind.Absolute, out Uri? advertise)
            || (advertise.Scheme != Uri.UriSchemeHttp && advertise.Scheme != Uri.UriSchemeHttps))
        {
            map.Error("advertise", $"'{advertiseText}' is not a URL; write where others reach this API, e.g. {scheme}://10.0.0.1:7201");
            return null;
        }

        if (HostText.IsMistypedIp(advertise.Host))
        {
            map.ErrorUnlessInUse("advertise", $"'{advertise.Host}' {HostText.MistypedIp}");
        }

        return new ApiConfiguration(listen, advertise, socket, plain)
        {
            Anonymous = (anonymous ?? (isLoopback ? ApiRole.Viewer : Nobody)) is var role and not Nobody ? role : null,
            ListenName = name?.Host,
            Tls = tls,
            MaxConnections = connections,
        };
    }

    /// <summary>A loopback address of another node is on this machine too.</summary>
    private static void CheckListeners(YamlMap map, ApiConfiguration api, NodeEntry? self, IEnumerable<NodeEntry> nodes)
    {
        IEnumerable<NodeEntry> local = IPAddress.IsLoopback(api.Listen.Address) ? nodes : [];
        if (local.Prepend(self).FirstOrDefault(node => node?.Addresses.Any(peer => AddressRules.Collide(api.Listen, peer)) == true) is { } user)
        {
            map.ErrorUnlessInUse("listen", $"{api.Listen} uses port {api.Listen.Port}, which is the peer port of {user.Name}; give the API another port");
        }
    }

    private static ApiTlsFiles ReadApiTls(YamlMap map, string directory)
    {
        string? certificate = map.FullPath("certificate", directory, "name the API's certificate (PEM)");
        string? key = map.FullPath("key", directory, "name its private key (PEM)");
        string? clients = map.FullPath("clients", directory);
        map.Close();
        return new ApiTlsFiles(certificate ?? "", key ?? "", clients);
    }
}
