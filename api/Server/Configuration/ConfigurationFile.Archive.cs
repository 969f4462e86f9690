using Cluster.Api.Archive;
using Cluster.Fencing;

namespace Cluster.Api.Server.Configuration;

/// <content>The archive in PostgreSQL.</content>
internal static partial class ConfigurationFile
{
    private const string DefaultArchiveSchema = "cluster_archive";
    private const int MostMonths = 1200;

    /// <summary>Without the section there is none. No message repeats the connection or the password: either may hold a secret by mistake.</summary>
    private static ArchiveConfiguration? ReadArchive(YamlMap root)
    {
        bool isThere = root.Has("archive");
        YamlMap map = root.Map("archive");
        string? connection = isThere ? map.RequiredText("connection", "write the connection string of PostgreSQL, e.g. 'Host=db.example;Database=cluster;Username=cluster'") : null;
        if (!string.IsNullOrEmpty(connection) && ArchiveOptions.WhyNoConnection(connection) is { } problem)
        {
            map.Error("connection", problem);
        }

        string? password = map.Text("password");
        if (password is not null && !SecretSource.IsReference(password))
        {
            map.Error("password", $"is not a reference to a secret; write {SecretSource.Ways}");
        }

        string schema = map.Text("schema") ?? DefaultArchiveSchema;
        if (!ArchiveOptions.IsSchema(schema))
        {
            map.Error("schema", $"'{schema}' can't be the schema's name; write {ArchiveOptions.SchemaRule}");
        }

        int? months = map.Number("retentionMonths", 1, MostMonths);
        map.Close();
        return isThere ? new ArchiveConfiguration(connection!, password, schema, months) : null;
    }
}
