using Cluster.Api.Server.Configuration;

namespace Cluster.Api.Server.Tests;

public sealed class ArchiveConfigurationTests : IDisposable
{
    private const string Secret = "opensesame";

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void It_is_read_with_its_defaults()
    {
        Assert.Null(Parse("").Archive);
        Assert.Equal(
            new ArchiveConfiguration("Host=db;Username=cluster", "file:password", "cluster_archive", null),
            Parse("""archive: { connection: "Host=db;Username=cluster", password: "file:password" }""").Archive);
        Assert.Equal(
            new ArchiveConfiguration("Host=/run/postgresql;Username=x", null, "prod", 12),
            Parse("""archive: { connection: "Host=/run/postgresql;Username=x", schema: prod, retentionMonths: 12 }""").Archive);
    }

    [Theory]
    [InlineData("archive:", "archive.connection: is missing")]
    [InlineData("archive: { connection: \"Host=db;Username=x;Password=opensesame\" }", "archive.connection: contains a password; remove it")]
    [InlineData("archive: { connection: \"Host=db;Username=x;SSL Password=opensesame\" }", "archive.connection: contains an SSL Password; remove it")]
    [InlineData("archive: { connection: \"postgres://x:opensesame@db/x\" }", "archive.connection: is not a valid connection string")]
    [InlineData("archive: { connection: \"Host=db;Port=opensesame\" }", "archive.connection: is not a valid connection string")]
    [InlineData("archive: { connection: \"Username=x\" }", "archive.connection: has no Host")]
    [InlineData("archive: { connection: \"Host=db;Username=x\", password: opensesame }", "archive.password: is not a reference to a secret")]
    [InlineData("archive: { connection: \"Host=db;Username=x\", schema: \"a; drop\" }", "archive.schema: 'a; drop' can't be")]
    [InlineData("archive: { connection: \"Host=db;Username=x\", retentionMonths: 0 }", "archive.retentionMonths: '0' must be a whole number from 1")]
    [InlineData("archive: { connection: \"Host=db;Username=x\", table: y }", "archive.table: is not known here")]
    public void What_is_wrong_is_said_without_any_secret(string section, string reason)
    {
        string message = Assert.Throws<ConfigurationException>(() => Parse(section)).Message;
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private DaemonConfiguration Parse(string section) => ConfigurationFile.Parse(
        $$"""
        cluster: test
        node: n1
        nodes: [ { id: 1, name: n1, address: "127.0.0.1:7100" } ]
        dataDirectory: ./data
        peerTls: plain
        {{section}}
        """,
        _folder["clusterd.yaml"]);
}
