using Cluster.Api.Cli.Http;
using Cluster.Api.Planning.Input;
using Cluster.Runtime;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>Refuses to install a share over another cluster or node. No option overrides that.</summary>
internal static class ExistingNode
{
    /// <summary>Checks what is in the places, against a share whose files lie in <paramref name="staged"/>.</summary>
    /// <exception cref="CliException">It belongs to another cluster or node, or its owner is unknown.</exception>
    public static void RequireSame(Share share, NodePlaces places, string staged)
    {
        string? conflict = OfConfiguration(share, places) ?? OfAuthority(places, staged) ?? OfData(share, places.Data);
        if (conflict is not null)
        {
            throw new CliException(
                ExitCode.Refused,
                $"Node {share.Node} of cluster {share.Cluster} was not installed: {conflict.TrimEnd('.')}. "
                + "Check that this is the right machine. To reuse it, take it out of its cluster, stop clusterd, "
                + $"and move {places.Configuration} and {places.Data} away.");
        }
    }

    private static string? OfConfiguration(Share share, NodePlaces places)
    {
        string path = Path.Combine(places.Configuration, Share.Configuration);
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            var root = new YamlMap(YamlFile.Read(path), "", new ConfigErrors(path));
            (string? cluster, string? node, string? data) = (root.Text("cluster"), root.Text("node"), root.Text("dataDirectory"));
            if (cluster != share.Cluster || node != share.Node)
            {
                return $"{path} is for node {node ?? "(none)"} of cluster {cluster ?? "(none)"}";
            }

            // With the share's folder the node would start empty, and have forgotten its votes.
            return data is { Length: > 0 }
                && Path.TrimEndingDirectorySeparator(Path.GetFullPath(data, places.Configuration)) != places.Data
                ? $"{path} keeps the node's data in {data}, not in {places.Data}"
                : null;
        }
        catch (ConfigurationException error)
        {
            return $"the existing configuration can't be read ({error.Message.Split('\n')[0]})";
        }
    }

    private static string? OfAuthority(NodePlaces places, string staged)
    {
        string path = Path.Combine(places.Configuration, Share.Authority);
        return File.Exists(path) && !Fingerprints(path).Intersect(Fingerprints(Path.Combine(staged, Share.Authority))).Any()
            ? $"{path} is from another CA ('clusterctl init --ca DIR' makes shares with an existing CA)"
            : null;
    }

    private static IEnumerable<string> Fingerprints(string path) =>
        CertificateSummary.OfFile(path).Select(each => each.Fingerprint);

    private static string? OfData(Share share, string data)
    {
        try
        {
            if (DataFolders.OwnerOf(data) is { } owner)
            {
                return owner == (share.Cluster, share.Id)
                    ? null
                    : $"{data} holds the data of node {owner.Node} of cluster {owner.Cluster}";
            }
        }
        catch (InvalidOperationException error)
        {
            return error.Message;
        }

        return Directory.Exists(data)
            && Directory.EnumerateFileSystemEntries(data).Any(each => Path.GetFileName(each) != "lost+found")
            ? $"{data} is not empty"
            : null;
    }
}
