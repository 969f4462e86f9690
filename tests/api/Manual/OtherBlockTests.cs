namespace Cluster.Manual.Tests;

/// <summary>Notices a new code block in a language, or without one, of which no test takes every block.</summary>
public sealed class OtherBlockTests
{
    private static readonly string[] s_covered = ["sh", "bash", "shell", "console", "yaml", "csharp"];

    private static readonly (string Page, string Language, int Count)[] s_known =
    [
        ("README.md", "text", 1), // InstalledDemoTests
        ("docs/developing/grpc.md", "python", 1), // PythonClientTests
        ("docs/developing/grpc.md", "text", 2), // GrpcPageTests
        ("docs/developing/python.md", "python", 3), // PythonClientTests
        ("docs/developing/shell.md", "ini", 1), // LockCommandTests
        ("docs/fencing/webhook.md", "http", 1), // WebhookAgentTests
        ("docs/operating/archive.md", "sql", 2), // QueryTests
        ("docs/operating/ctdb.md", "ini", 1), // CtdbTests has this line with its own paths
        ("docs/operating/file-systems.md", "", 1), // FileSystemPageTests
        ("docs/operating/quick-start.md", "text", 3), // QuickStartTests

        // No test uses these: a diagram, two log lines, an AppArmor profile, a drop-in and a proxy's variables.
        ("docs/operating/concepts.md", "", 1),
        ("docs/operating/access.md", "", 1),
        ("docs/operating/logs.md", "", 1),
        ("docs/developing/shell.md", "", 1),
        ("docs/operating/file-systems.md", "ini", 1),
        ("docs/operating/host.md", "ini", 1),
    ];

    [Fact]
    public void Every_other_block_is_listed_with_its_test_or_as_having_none() => Assert.Equal(
        s_known.Order(),
        ManualBlock.All.Where(block => !s_covered.Contains(block.Language))
            .CountBy(block => (block.Page, block.Language))
            .Select(each => (each.Key.Page, each.Key.Language, each.Value))
            .Order());
}
