using Cluster.Api.Cli.Http;
using Cluster.Api.Planning.Input;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>All that the shares are made from, whether it came from files or from the command line.</summary>
/// <param name="Description">The cluster.</param>
/// <param name="Fencing">The devices; null for none.</param>
/// <param name="FencingText">The fencing file that goes into the shares; null for none.</param>
/// <param name="Secrets">The secrets that both refer to.</param>
internal sealed record ClusterInput(
    ClusterDescription Description, FencingFile? Fencing, string? FencingText, SharedSecrets Secrets)
{
    private const int MaxFencingLength = 4 * 1024 * 1024;

    /// <exception cref="ConfigurationException">A file is wrong.</exception>
    /// <exception cref="CliException">A file can't be read, or the files don't fit together.</exception>
    public static ClusterInput Read(string path)
    {
        ClusterDescription description = ClusterDescription.Read(path);
        var secrets = new SharedSecrets();
        YamlNode[] sections = [.. description.Nodes.SelectMany(node => description.DaemonOf(node).Values)];
        var carried = new CarriedFiles(Path.GetDirectoryName(Path.GetFullPath(path))!, secrets.Files);
        carried.Add(Share.DaemonEnvironment);
        Array.ForEach(sections, section => carried.Add(section));
        secrets.Collect(sections.SelectMany(value => value.AllNodes).OfType<YamlScalarNode>().Select(Text), path);
        if (secrets.Missing.Count > 0)
        {
            // clusterd --check fails on a secret of its own file that it can't read.
            throw new CliException(
                ExitCode.Usage,
                $"{path}: daemon: {secrets.Missing.Min} can't be validated here. Write file:secrets/NAME and put that "
                + "file beside the description, or add the key on the nodes.");
        }

        string properties = NodeFiles.Properties(description);
        if (description.FencingPath is null)
        {
            return new ClusterInput(description, null, properties.Length > 0 ? $"devices: []\n{properties}" : null, secrets);
        }

        string fencingPath = Path.Combine(Path.GetDirectoryName(path) ?? "", description.FencingPath);
        string text = PrivateFiles.Read(fencingPath, MaxFencingLength);
        YamlNode? document = YamlFile.Parse(text, fencingPath);
        FencingFile fencing = FencingFile.Of(document, fencingPath);
        secrets.Collect(fencing.Devices.Values.SelectMany(device => device.Parameters.Values), fencingPath);
        if (properties.Length > 0 && fencing.Nodes.Count > 0)
        {
            throw new CliException(ExitCode.Usage, $"Both {path} and {fencingPath} set votes or labels. Keep them in one file.");
        }

        return new ClusterInput(
            description, fencing, properties.Length > 0 ? Append(text, (YamlMappingNode)document!, properties) : text, secrets);
    }

    private static string Text(YamlScalarNode node) => node.Value ?? "";

    /// <summary>Keeps the file's text and comments, unless its style allows no further section at the end.</summary>
    private static string Append(string text, YamlMappingNode document, string section)
    {
        string appended = $"{text.TrimEnd()}\n{section}";
        try
        {
            if (FencingFile.Of(YamlFile.Parse(appended, Share.Fencing), Share.Fencing).Nodes.Count > 0)
            {
                return appended;
            }
        }
        catch (ConfigurationException)
        {
            // The text alone was valid, so the style is the cause.
        }

        return string.Concat(document.Children.Where(pair => pair.Key is not YamlScalarNode { Value: "nodes" })
            .Select(pair => $"{YamlText.Of(pair.Key)}: {YamlText.Of(pair.Value)}\n")) + section;
    }
}
