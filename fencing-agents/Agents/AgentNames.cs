using System.Net;

namespace Cluster.Fencing;

/// <summary>The host names of fence devices, and how the built-in agents resolve them.</summary>
public static class AgentNames
{
    // Where fence_* agents and cluster-glue plug-ins take their device's address.
    private static readonly string[] s_addressKeys = ["ip", "ipaddr", "address", "url"];

    /// <summary>The resolver of this process. The daemon puts its name cache here, which this assembly can't import.</summary>
    public static Func<string, CancellationToken, Task<IPAddress[]>> Resolver { get; set; } = Dns.GetHostAddressesAsync;

    /// <summary>The names that a device's agent resolves through <see cref="Resolver"/>.</summary>
    public static IEnumerable<string> CachedNamesOf(FenceDevice device)
    {
        string?[] addresses = device.Agent switch
        {
            "ipmi" or "redfish" => [device.Parameters.GetValueOrDefault("address")],
            "webhook" => [device.Parameters.GetValueOrDefault("url"), device.Parameters.GetValueOrDefault("statusUrl")],
            "kubernetes" => [device.Parameters.GetValueOrDefault("server", Kubernetes.KubernetesOptions.DefaultServer)],
            _ => [],
        };
        return addresses.Select(NameIn).OfType<string>();
    }

    /// <summary>
    /// Whether another program looks the device's name up at each action. It is not handed an address instead, because it may
    /// check a certificate or a host key by the name.
    /// </summary>
    public static bool ResolvesByItself(FenceDevice device) => !CachedNamesOf(device).Any()
        && s_addressKeys.Any(key => NameIn(device.Parameters.GetValueOrDefault(key)) is not (null or "localhost"));

    internal static Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation) =>
        IPAddress.TryParse(host, out var literal) ? Task.FromResult<IPAddress[]>([literal]) : Resolver(host, cancellation);

    private static string? NameIn(string? address)
    {
        var text = address?.Trim() ?? "";
        var url = text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        return Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.HostNameType == UriHostNameType.Dns ? uri.Host : null;
    }
}
