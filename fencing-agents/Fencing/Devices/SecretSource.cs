namespace Cluster.Fencing;

/// <summary>
/// Reads secrets from where the service manager or an operator put them.
/// <list type="bullet">
/// <item><c>file:PATH</c>: the file's text without one trailing newline. A relative path is taken from the base directory.</item>
/// <item><c>env:NAME</c>: the value of an environment variable of this process.</item>
/// <item><c>credential:NAME</c>: a credential that systemd gave this service (<c>LoadCredential=</c>, <c>SetCredentialEncrypted=</c>): the file of that name in
/// <c>$CREDENTIALS_DIRECTORY</c> (systemd.exec(5)).</item>
/// </list>
/// A secret file that others may read, or that group or others may write, is refused: whoever reads it can switch nodes off,
/// whoever writes it can stop fencing. Reading by the group is allowed, because orchestrators hand out secrets that way (a Kubernetes secret mounted as a volume with
/// <c>defaultMode: 0440</c> is read as <c>file:</c>).
/// </summary>
/// <param name="baseDirectory">Where relative paths start; usually the folder of the configuration file.</param>
public sealed class SecretSource(string baseDirectory) : ISecretSource
{
    private const string FileScheme = "file:";
    private const string EnvironmentScheme = "env:";
    private const string CredentialScheme = "credential:";
    private const string CredentialDirectory = "CREDENTIALS_DIRECTORY";

    private const UnixFileMode Refused =
        UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.GroupWrite;

    /// <summary>The ways of referring to a secret, for messages.</summary>
    public const string Ways = "file:PATH, env:NAME or credential:NAME";

    /// <summary>Whether a configured value is a reference to a secret rather than a secret in the clear.</summary>
    public static bool IsReference(string value) =>
        value.StartsWith(FileScheme, StringComparison.Ordinal) || value.StartsWith(EnvironmentScheme, StringComparison.Ordinal)
        || value.StartsWith(CredentialScheme, StringComparison.Ordinal);

    /// <inheritdoc />
    public string Resolve(string reference)
    {
        if (reference.StartsWith(FileScheme, StringComparison.Ordinal))
        {
            return FromFile(reference[FileScheme.Length..]);
        }

        if (reference.StartsWith(EnvironmentScheme, StringComparison.Ordinal))
        {
            return FromEnvironment(reference[EnvironmentScheme.Length..]);
        }

        if (reference.StartsWith(CredentialScheme, StringComparison.Ordinal))
        {
            return FromCredential(reference[CredentialScheme.Length..]);
        }

        // The value is not repeated: it may be the secret itself.
        throw new FenceConfigurationException(
            "A secret is given in the clear or by an unknown scheme. Write " + Ways + " instead.");
    }

    private static string FromEnvironment(string name)
    {
        var value = name.Length == 0 ? null : Environment.GetEnvironmentVariable(name);
        return string.IsNullOrEmpty(value)
            ? throw new FenceConfigurationException(
                $"The secret env:{name} cannot be read: the environment variable is not set or is empty. Set it for this service.")
            : value;
    }

    private static string FromCredential(string name)
    {
        if (name.Length == 0 || name is "." or ".." || name.Contains('/', StringComparison.Ordinal))
        {
            throw new FenceConfigurationException("The secret reference credential: names no credential. Write credential:NAME, a name without slashes.");
        }

        return Environment.GetEnvironmentVariable(CredentialDirectory) is { Length: > 0 } folder
            ? Read($"credential:{name}", Path.Combine(folder, name), "Hand it to this service with LoadCredential= in its unit.")
            : throw new FenceConfigurationException(
                $"The secret credential:{name} cannot be read: systemd gave this service no credentials. Add LoadCredential={name}:PATH to its unit.");
    }

    private string FromFile(string path)
    {
        if (path.Length == 0 || path.Contains('\0', StringComparison.Ordinal))
        {
            throw new FenceConfigurationException("The secret reference file: names no file. Write file:PATH.");
        }

        return Read($"file:{path}", Path.GetFullPath(path, Path.GetFullPath(baseDirectory)), "Create the file, readable by this service only.");
    }

    private static string Read(string reference, string full, string whatToDo)
    {
        try
        {
            return ReadGuarded(reference, full);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new FenceConfigurationException(
                $"The secret {reference} cannot be read from {full}: {error.Message} {whatToDo}");
        }
    }

    private static string ReadGuarded(string reference, string full)
    {
        // Mode and content come from one open file, so that it cannot be exchanged between the check and the reading.
        var text = BoundedFile.ReadText(full, FileLimit.Secret, out var mode);
        if ((mode & Refused) != 0)
        {
            throw new FenceConfigurationException(
                $"The secret {reference} ({full}) may be read by others, or written by its group or others. Run chmod 600 on it.");
        }

        if (text.EndsWith('\n'))
        {
            text = text[..^(text.EndsWith("\r\n", StringComparison.Ordinal) ? 2 : 1)];
        }

        return text.Length == 0
            ? throw new FenceConfigurationException($"The secret {reference} ({full}) is empty. Write the secret into it.")
            : text;
    }
}
