using Cluster.Api.Cli.Http;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Setup;

/// <summary>The secret files that go into every share, by their path in the configuration folder.</summary>
internal sealed class SharedSecrets : ISecretSource
{
    private const string Scheme = "file:";
    private const int MaxLength = 64 * 1024;

    public SortedDictionary<string, string> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>References to what the operator has to provide on each node.</summary>
    public SortedSet<string> Missing { get; } = new(StringComparer.Ordinal);

    /// <exception cref="CliException">It can't be read, or is empty.</exception>
    public static string Read(string path) =>
        PrivateFiles.Read(path, MaxLength) is var text && text.TrimEnd('\r', '\n').Length > 0
        ? text
        : throw new CliException(ExitCode.Usage, $"{path} is empty. Write the secret into it.");

    /// <summary>Reads the files that the values refer to.</summary>
    /// <param name="values">Any values of a file; those that are not references are skipped.</param>
    /// <param name="file">That file, beside which the folder of secrets is.</param>
    /// <exception cref="CliException">A secret can't be read, or is in another relative folder.</exception>
    public void Collect(IEnumerable<string> values, string file)
    {
        foreach (string reference in values.Where(SecretSource.IsReference).Distinct())
        {
            if (PathOf(reference) is not { } path)
            {
                Missing.Add(reference);
            }
            else if (!Share.IsSecret(path))
            {
                throw new CliException(
                    ExitCode.Usage,
                    $"{file}: {reference} can't go into a share. Move the file into the folder 'secrets', "
                    + "and write file:secrets/NAME.");
            }
            else if (Read(Path.Combine(Path.GetDirectoryName(file) ?? "", path)) is var text && !Files.TryAdd(path, text)
                && Files[path] != text)
            {
                throw new CliException(
                    ExitCode.Usage, $"{file}: {reference} stands for two different files. Rename one of them.");
            }
        }
    }

    /// <inheritdoc/>
    public string Resolve(string reference) => PathOf(reference) is { } path && Files.TryGetValue(path, out string? text)
        ? text.TrimEnd('\r', '\n')
        : throw new FenceConfigurationException($"The secret {reference} is not part of the shares.");

    /// <summary>The path of a relative file; null for any other reference.</summary>
    private static string? PathOf(string reference) =>
        reference.StartsWith(Scheme, StringComparison.Ordinal) && reference[Scheme.Length..] is var path && !path.StartsWith('/')
            ? path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path
            : null;
}
