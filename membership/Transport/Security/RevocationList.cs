using System.Globalization;

namespace Cluster.Transport.Security;

/// <summary>Revoked certificates, for those who check them. Immutable.</summary>
/// <param name="entries">Each revokes its key, or with an empty key all that its holder was issued up to its time.</param>
public sealed class RevocationList(IEnumerable<CertificateIdentity> entries)
{
    private readonly ILookup<string, CertificateIdentity> _byName =
        entries.Distinct().ToLookup(entry => entry.Name, StringComparer.Ordinal);

    /// <summary>Revokes nothing.</summary>
    public static RevocationList Empty { get; } = new([]);

    /// <summary>What it was made of.</summary>
    public IEnumerable<CertificateIdentity> Entries => _byName.SelectMany(group => group);

    /// <summary>Where a daemon publishes the list for the other programs of its node.</summary>
    public static string PathBeside(string memberSocket) => $"{memberSocket}.revoked";

    /// <summary>Where a daemon keeps the list for its next start.</summary>
    public static string PathIn(string dataFolder) => Path.Combine(dataFolder, "revoked");

    /// <summary>Reads a file. A missing one revokes nothing.</summary>
    /// <exception cref="IOException">It can't be read, or is damaged.</exception>
    public static RevocationList Read(string path)
    {
        try
        {
            return File.Exists(path)
                ? new RevocationList(BoundedFile.ReadText(path, FileLimit.Record)
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse))
                : Empty;
        }
        catch (Exception e) when (e is FormatException or OverflowException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"{path} can't be read ({e.Message}); delete it and restart clusterd, which writes it again", e);
        }
    }

    /// <summary>Whether a certificate is revoked.</summary>
    public bool Covers(CertificateIdentity? certificate) => certificate is not null && _byName[certificate.Name].Any(entry =>
        entry.IsNode == certificate.IsNode
        && (entry.Key.Length > 0 ? entry.Key == certificate.Key : certificate.IssuedAt <= entry.IssuedAt));

    /// <summary>The text that <see cref="Read"/> takes.</summary>
    public string ToText() => string.Concat(Entries.Select(entry => string.Create(
        CultureInfo.InvariantCulture, $"{(entry.IsNode ? "node" : "user")},{entry.Name},{entry.Key},{entry.IssuedAt}\n")));

    private static CertificateIdentity Parse(string line) =>
        line.Split(',') is [("node" or "user") and var kind, var name, var key, var time]
            ? new CertificateIdentity(kind == "node", name, key, long.Parse(time, CultureInfo.InvariantCulture))
            : throw new FormatException("a line is no revocation");
}
