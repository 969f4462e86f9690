namespace Cluster;

/// <summary>What one kind of file may be. <c>docs/reference/configuration.md</c> states these limits.</summary>
/// <param name="What">The kind, for messages: <c>a secret</c>.</param>
/// <param name="MaxBytes">The greatest size.</param>
/// <param name="AllowsPipe">Whether a pipe may stand in its place, as in <c>--config &lt;(render)</c>.</param>
#if LINKED_FILE_READER
internal sealed record FileLimit(string What, long MaxBytes, bool AllowsPipe = false)
#else
public sealed record FileLimit(string What, long MaxBytes, bool AllowsPipe = false)
#endif
{
    private const long Kib = 1024;
    private const long Mib = 1024 * Kib;

    /// <summary>A YAML file.</summary>
    public static FileLimit Configuration { get; } = new("a configuration", Mib, AllowsPipe: true);

    /// <summary>A token, certificate or key that a flag of the command line names.</summary>
    public static FileLimit Argument { get; } = new("a token, certificate or key", Mib, AllowsPipe: true);

    /// <summary>Certificates or a key in PEM.</summary>
    public static FileLimit Certificate { get; } = new("a certificate or key", Mib);

    /// <summary>A password or token.</summary>
    public static FileLimit Secret { get; } = new("a secret", 64 * Kib);

    /// <summary>One of the small text files of a data folder.</summary>
    public static FileLimit Record { get; } = new("a text file of the data folder", 4 * Mib);

    /// <summary>The <c>.deps.json</c> of a plug-in.</summary>
    public static FileLimit Manifest { get; } = new("a plug-in's manifest", Mib);

    /// <summary>The assembly of a plug-in.</summary>
    public static FileLimit Assembly { get; } = new("a plug-in's assembly", 256 * Mib);

    /// <summary>A backup: the greatest state, and room for its header.</summary>
    public static FileLimit Backup { get; } = new("a backup", 1025 * Mib);

    /// <summary>How long the writer of a pipe may take.</summary>
    public TimeSpan PipeTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The size for people: <c>64 KiB</c>.</summary>
    public string Size => MaxBytes % Mib == 0 ? $"{MaxBytes / Mib} MiB" : $"{MaxBytes / Kib} KiB";
}
