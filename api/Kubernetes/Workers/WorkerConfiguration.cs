using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cluster.Fencing.Kubernetes;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>Completes the file that all workers share to one worker's <c>clusterd.yaml</c>.</summary>
internal static class WorkerConfiguration
{
    public static string Of(YamlMappingNode common, Enrollment enrollment, StateFolder folder, int apiPort)
    {
        RosterEntry self = enrollment.Self;
        bool joined = self.Id != enrollment.Initial.Id;
        RosterEntry[] nodes = joined ? [enrollment.Initial, self] : [self];
        common.Children["node"] = Quoted(self.Name);
        common.Children["joined"] = joined ? "true" : "false";
        common.Children["nodes"] = new YamlSequenceNode(nodes.Select(Entry));
        common.Children["dataDirectory"] = Quoted(folder.DataOf(self.Id));
        common.Children["peerTls"] = Tls("ca", folder);

        IPAddress own = IPEndPoint.Parse(self.Address).Address;
        IPAddress any = own.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        YamlMappingNode api = Child(common, "api") as YamlMappingNode ?? [];
        api.Children["listen"] = Child(api, "listen") ?? Quoted(new IPEndPoint(any, apiPort).ToString());
        api.Children["advertise"] = Quoted($"https://{new IPEndPoint(own, apiPort)}");
        api.Children["tls"] = Tls("clients", folder);
        common.Children["api"] = api;

        foreach (YamlNode device in Child(Child(common, "fencing"), "devices") as YamlSequenceNode ?? [])
        {
            foreach (YamlScalarNode target in (Child(device, "targets") as YamlSequenceNode ?? []).OfType<YamlScalarNode>())
            {
                target.Value = MemberNames.Of(target.Value ?? "");
            }
        }

        if (Child(common, "kubernetes") is YamlMappingNode section && Child(section, "fencers") is YamlSequenceNode fencers)
        {
            List<string> names = [.. fencers.OfType<YamlScalarNode>().Select(node => MemberNames.Of(node.Value ?? ""))];
            section.Children["fencers"] = new YamlSequenceNode(names.Select(Quoted));
            if (!names.Contains(self.Name))
            {
                // It uses its pod's own account.
                section.Children.Remove(new YamlScalarNode("tokenFile"));
            }
        }

        using var text = new StringWriter(CultureInfo.InvariantCulture);
        text.WriteLine("# Written by 'clusterctl kubernetes enroll' whenever the pod starts. Change the chart's values instead.");
        new YamlStream(new YamlDocument(common)).Save(text, assignAnchors: false);
        return text.ToString();
    }

    private static YamlNode? Child(YamlNode? node, string key) =>
        node is YamlMappingNode map && map.Children.TryGetValue(key, out YamlNode? child) ? child : null;

    private static YamlScalarNode Quoted(string text) => new(text) { Style = ScalarStyle.DoubleQuoted };

    private static YamlMappingNode Entry(RosterEntry node) => new()
    {
        { "id", node.Id.ToString(CultureInfo.InvariantCulture) },
        { "name", Quoted(node.Name) },
        { "address", Quoted(node.Address) },
    };

    private static YamlMappingNode Tls(string authorityKey, StateFolder folder) => new()
    {
        { authorityKey, Quoted(folder.AuthorityFile) },
        { "certificate", Quoted(folder.CertificateFile) },
        { "key", Quoted(folder.KeyFile) },
    };
}
