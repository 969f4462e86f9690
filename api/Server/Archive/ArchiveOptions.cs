using System.Text.RegularExpressions;
using Npgsql;

namespace Cluster.Api.Archive;

/// <summary>Which archive, and how it is kept.</summary>
public sealed partial record ArchiveOptions
{
    /// <summary>The rule for names of schemas, for messages.</summary>
    public const string SchemaRule = "a lower-case letter, then up to 62 lower-case letters, digits and _";

    /// <summary>The cluster whose history it is.</summary>
    public required string Cluster { get; init; }

    /// <summary>The node that writes, for people.</summary>
    public required string Node { get; init; }

    /// <summary>How PostgreSQL is reached, without the password.</summary>
    public required string Connection { get; init; }

    /// <summary>Gives the password at each new connection, so that it can be changed; null for none.</summary>
    public Func<string>? Password { get; init; }

    /// <summary>The schema that holds the archive; each cluster has its own.</summary>
    public string Schema { get; init; } = "cluster_archive";

    /// <summary>How many whole months are kept at least; null for all.</summary>
    public int? RetentionMonths { get; init; }

    /// <summary>How long a statement may take.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Stands for the database's clock in tests; null in production.</summary>
    internal Func<DateOnly>? Today { get; init; }

    /// <summary>Stands for this node's clock in tests; null in production.</summary>
    internal Func<DateOnly>? OwnToday { get; init; }

    /// <summary>Whether a name can be that of the schema. Such names need no quotes in statements.</summary>
    public static bool IsSchema(string name) => SchemaName().IsMatch(name);

    /// <summary>What is wrong with a connection string; null when nothing is. Never repeats it: a password may stand in it.</summary>
    public static string? WhyNoConnection(string text)
    {
        NpgsqlConnectionStringBuilder parts;
        try
        {
            parts = new NpgsqlConnectionStringBuilder(text);
        }
        catch (Exception error) when (error is ArgumentException or FormatException or InvalidCastException or OverflowException)
        {
            return "is not a valid connection string; use for example 'Host=db.example;Database=cluster;Username=cluster;SSL Mode=VerifyFull'";
        }

        return parts.Password is not null ? "contains a password; remove it, and set archive.password instead"
            : parts.SslPassword is not null ? "contains an SSL Password; remove it, and keep the client key unencrypted in a file that only the daemon may read"
            : string.IsNullOrEmpty(parts.Host) ? "has no Host"
            : string.IsNullOrEmpty(parts.Username) ? "has no Username"
            : null;
    }

    [GeneratedRegex(@"\A[a-z][a-z0-9_]{0,62}\z")]
    private static partial Regex SchemaName();
}
