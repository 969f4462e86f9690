using Cluster.Fencing;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Setup;

/// <summary>Puts the files of the configuration folder that values name, such as secrets and CAs, into a share.</summary>
/// <param name="folder">The full path of the folder that stands for <c>/etc/cluster</c>.</param>
/// <param name="files">The share's files.</param>
internal sealed class CarriedFiles(string folder, IDictionary<string, string> files)
{
    private const string Scheme = "file:";
    private const int MaxLength = 1024 * 1024;

    /// <summary>The secret references and absolute paths that were not carried.</summary>
    public SortedSet<string> Left { get; } = new(StringComparer.Ordinal);

    /// <returns>The file's path in the share; null if the value names none that a share can hold.</returns>
    public string? Add(string value)
    {
        bool isSecret = value.StartsWith(Scheme, StringComparison.Ordinal);
        string path = isSecret ? value[Scheme.Length..] : value;
        string name = ((string[])[$"{NodePlaces.Machine.Configuration}/", $"{folder}/", "./"])
            .Where(prefix => path.StartsWith(prefix, StringComparison.Ordinal))
            .Select(prefix => path[prefix.Length..]).FirstOrDefault(path);
        string source = Path.Combine(folder, name);
        if (name == Share.Authority || files.ContainsKey(name))
        {
            return name;
        }

        // A program would arrive without its mode.
        if (Share.IsAttachment(name) && File.Exists(source)
            && (isSecret || (path.AsSpan().ContainsAny('.', '/') && !IsProgram(source))))
        {
            files[name] = PrivateFiles.Read(source, MaxLength);
            return name;
        }

        if (SecretSource.IsReference(value) || (path.StartsWith('/') && File.Exists(path) && !IsDevice(path)))
        {
            Left.Add(value);
        }

        return null;
    }

    /// <summary>
    /// Adds what a section of clusterd.yaml names, and makes those paths relative that the daemon reads itself: a share is
    /// validated in another folder.
    /// </summary>
    public void Add(YamlNode node, string key = "")
    {
        switch (node)
        {
            case YamlScalarNode { Value: { } value } scalar when Add(value) is { } name:
                scalar.Value = value.StartsWith(Scheme, StringComparison.Ordinal) ? Scheme + name
                    : key is "caFile" or "tokenFile" or "clients" ? name
                    : value;
                break;
            case YamlSequenceNode list:
                list.Children.ToList().ForEach(child => Add(child, key));
                break;
            case YamlMappingNode map:
                map.Children.ToList().ForEach(pair => Add(pair.Value, key == "parameters" ? "" : pair.Key.ToString()));
                break;
        }
    }

    private static bool IsProgram(string path) => File.GetUnixFileMode(path).HasFlag(UnixFileMode.UserExecute);

    private static bool IsDevice(string path) => path.StartsWith("/dev/", StringComparison.Ordinal);
}
