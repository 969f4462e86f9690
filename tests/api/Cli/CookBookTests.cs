using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Cli.Tests;

/// <summary>Each device of the fencing cook-book is checked against its agent, as <c>--dry-run</c> does.</summary>
public sealed partial class CookBookTests
{
    [Tier(Tier.Default)]
    [Fact]
    public async Task Every_device_of_the_page_is_taken()
    {
        Assert.SkipUnless(Programs.Installed("fence_virsh"), Programs.Missing("fence_virsh"));
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder["secrets"]);
        FenceAgentRegistry registry = FencePlugIns.With("test", "n1", others: []);
        var secrets = new SecretSource(folder.Path);
        await using FenceEngine engine = new(registry, secrets, new FenceDeviceSet(registry, secrets));
        await using ApiFixture api = await ApiFixture.StartAsync(fencing: engine);
        string[] commands = [.. (await File.ReadAllLinesAsync(Page(), TestContext.Current.CancellationToken)).Where(line => line.StartsWith("clusterctl device add", StringComparison.Ordinal))];
        Assert.True(commands.Length >= 10, "the page shows few devices");
        foreach (string command in commands)
        {
            foreach (Match secret in Secret().Matches(command))
            {
                folder.Secret(secret.Groups[1].Value, "s3cret");
            }

            Terminal terminal = new(api.Address.ToString());
            int code = await terminal.RunAsync([.. command.Split(' ').Skip(1), "--dry-run", "--who", "ann"]);
            Assert.True(code == 0, $"{command}\n{terminal.Error}{terminal.Out}");
        }

        Assert.Empty(api.Cluster.Devices);
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task The_password_goes_into_a_file_that_only_its_owner_reads()
    {
        using TemporaryFolder folder = new();
        string command = ManualBlock.In("sh").First(block => block.Page == "docs/fencing/cookbook.md").Code
            .Replace("/etc/cluster", folder.Path, StringComparison.Ordinal);
        string file = folder["secrets/bmc-n2"];

        ProcessResult result = await ProcessRunner.RunAsync(
            "bash", ["-ec", $"echo s3cret | ({command}); stat -c %a '{file}'; cat '{file}'"], Eventually.Deadline);

        Assert.Equal("600\ns3cret", result.Output.Trim());
    }

    private static string Page([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "../../../docs/fencing/cookbook.md");

    [GeneratedRegex("file:(secrets/[a-z0-9-]+)")]
    private static partial Regex Secret();
}
