using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Planning.Input;

/// <summary>Reads a file that holds one YAML document.</summary>
public static class YamlFile
{
    /// <summary>Reads the file at <paramref name="path"/>.</summary>
    /// <exception cref="ConfigurationException">It can't be read, or is not one YAML document.</exception>
    public static YamlNode? Read(string path)
    {
        string text;
        try
        {
            text = File.ReadAllText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException(
                $"{path}: the configuration can't be read: {error.Message} Name a readable file with --config.");
        }

        return Parse(text, path);
    }

    /// <summary>Reads a text; <paramref name="path"/> names it in errors.</summary>
    /// <exception cref="ConfigurationException">It is not one YAML document.</exception>
    public static YamlNode? Parse(string text, string path)
    {
        var stream = new YamlStream();
        try
        {
            stream.Load(new StringReader(text));
        }
        catch (YamlException error)
        {
            throw new ConfigurationException(
                $"{path}:{error.Start.Line}: is not good YAML: {error.InnerException?.Message ?? error.Message}");
        }

        return stream.Documents.Count == 1
            ? stream.Documents[0].RootNode
            : throw new ConfigurationException($"{path}: holds {stream.Documents.Count} YAML documents; it must hold exactly one");
    }
}
