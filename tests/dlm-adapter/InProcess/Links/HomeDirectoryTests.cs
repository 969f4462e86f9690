namespace Cluster.Locks.InProcess.Tests;

[Tier(Tier.Full)]
public sealed class HomeDirectoryTests
{
    // As in a container with an arbitrary user id. It takes a new process: the framework keeps the first home that it finds.
    [Fact]
    public async Task A_user_without_a_home_directory_gets_encrypted_links()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can be sure to get a user namespace");
        Assert.SkipUnless(Programs.Installed("unshare"), Programs.Missing("unshare"));
        string tests = Path.Combine(AppContext.BaseDirectory, "Cluster.Locks.Tests.dll");
        string method = nameof(EncryptionTests.A_pair_uses_TLS_exactly_when_both_have_a_key);
        ProcessResult result = await ProcessRunner.RunAsync(
            "unshare",
            ["--user", "--map-user=54321", "env", "-u", "HOME", "dotnet", tests, "-noColor", "-method", $"*{method}"],
            3 * Eventually.Deadline);
        Assert.Contains("Total: 1, Errors: 0, Failed: 0, Skipped: 0", result.Output + result.Error, StringComparison.Ordinal);
    }
}
