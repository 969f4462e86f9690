using System.Globalization;
using System.Reflection;
using Npgsql;

namespace Cluster.Api.Archive.Schema;

/// <summary>The versions of the tables, as scripts in the program. They are only ever added.</summary>
internal static class ArchiveSchema
{
    private const string Versions = "schema_version";

    private static readonly Assembly s_own = typeof(ArchiveSchema).Assembly;

    private static readonly (int Version, string Name)[] s_scripts =
    [
        .. s_own.GetManifestResourceNames().Where(name => char.IsAsciiDigit(name[0])).Order(StringComparer.Ordinal)
            .Select(name => (int.Parse(name.Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture), name)),
    ];

    /// <summary>The newest version that this release knows.</summary>
    public static int Newest => s_scripts[^1].Version;

    /// <summary>Brings the tables up to date, one node at a time. Part of the caller's transaction: all of it or nothing.</summary>
    /// <exception cref="ArchiveException">They are of a newer release.</exception>
    public static async Task PrepareAsync(NpgsqlConnection connection, string schema, CancellationToken cancellation)
    {
        int present = await VersionAsync(connection, schema, cancellation).ConfigureAwait(false);
        Check(present, schema);
        if (present == Newest)
        {
            return;
        }

        await ExecuteAsync(connection, $"select pg_advisory_xact_lock(hashtextextended('clusterd archive {schema}', 0))", cancellation).ConfigureAwait(false);
        if (!await IsThereAsync(connection, $"select 1 from pg_namespace where nspname = '{schema}'", cancellation).ConfigureAwait(false))
        {
            // Not "if not exists": that takes the right to make schemas even where there is one.
            await ExecuteAsync(connection, $"create schema {schema}", cancellation).ConfigureAwait(false);
        }

        await ExecuteAsync(
            connection,
            $"create table if not exists {Versions} (version integer primary key, script text not null, applied_at timestamptz not null default now())",
            cancellation).ConfigureAwait(false);

        // Another node may have done it while this one waited.
        present = await VersionAsync(connection, schema, cancellation).ConfigureAwait(false);
        Check(present, schema);
        foreach ((int version, string name) in s_scripts.Where(script => script.Version > present))
        {
            await ExecuteAsync(connection, Read(name), cancellation).ConfigureAwait(false);
            await ExecuteAsync(connection, $"insert into {Versions} (version, script) values ({version}, '{name}')", cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Sees to it that the tables are there and of a version that this release can read.</summary>
    /// <exception cref="ArchiveException">They are not.</exception>
    public static async Task CheckAsync(NpgsqlConnection connection, string schema, CancellationToken cancellation)
    {
        int present = await VersionAsync(connection, schema, cancellation).ConfigureAwait(false);
        Check(present, schema);
        if (present < Newest)
        {
            throw new ArchiveException(ArchiveFault.Unavailable, $"the schema {schema} is not prepared yet; the leader does that when it first archives something");
        }
    }

    private static void Check(int present, string schema)
    {
        if (present > Newest)
        {
            throw new ArchiveException(
                ArchiveFault.Unusable,
                $"the schema {schema} has version {present}, made by a newer release; this one supports only {Newest}. Upgrade clusterd on this node, or set another archive.schema");
        }
    }

    /// <summary>0 before there are any tables.</summary>
    private static async Task<int> VersionAsync(NpgsqlConnection connection, string schema, CancellationToken cancellation)
    {
        if (!await IsThereAsync(connection, $"select 1 where to_regclass('{schema}.{Versions}') is not null", cancellation).ConfigureAwait(false))
        {
            return 0;
        }

        await using var command = new NpgsqlCommand($"select coalesce(max(version), 0) from {Versions}", connection);
        return (int)(await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false))!;
    }

    private static async Task<bool> IsThereAsync(NpgsqlConnection connection, string query, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand(query, connection);
        return await command.ExecuteScalarAsync(cancellation).ConfigureAwait(false) is not null;
    }

    private static async Task ExecuteAsync(NpgsqlConnection connection, string text, CancellationToken cancellation)
    {
        await using var command = new NpgsqlCommand(text, connection);
        await command.ExecuteNonQueryAsync(cancellation).ConfigureAwait(false);
    }

    private static string Read(string name)
    {
        using var reader = new StreamReader(s_own.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
