using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>An option before a subcommand is parsed as the parent command's. It never goes unnoticed.</summary>
public sealed class MisplacedOptionTests
{
    [Theory]
    [InlineData("fence --plan override ID --reason test --who ann --yes", "--plan")]
    [InlineData("fence --drill override ID --reason test --who ann --yes", "--drill")]
    [InlineData("locks --waits end-session orders --node n2 --process 4711", "--waits")]
    public async Task A_change_that_would_ignore_a_flag_is_refused(string line, string option)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(2, await terminal.RunAsync(WithHeldOperation(api, line)));

        Assert.Contains($"'{option}'", terminal.Error, StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Theory]
    [InlineData("fence --who ann --yes override ID --reason test")]
    [InlineData("fence --who bob --yes override --who ann ID --reason test --yes")]
    [InlineData("--json fence -e URL override ID --reason test --who ann --yes")]
    public async Task One_that_the_subcommand_shares_counts(string line)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(WithHeldOperation(api, line)));

        Assert.Equal(("ann", ""), (api.Cluster.Operations.Single().OverriddenBy, terminal.Error));
    }

    [Theory]
    [InlineData("fence --wait history", "--wait")]
    [InlineData("fence --timeout 30 override ID -r test --who ann --yes", "--timeout")]
    [InlineData("fence n2 history", "n2")]
    [InlineData("fence -r test override ID -r test --who ann --yes", "--reason")]
    public async Task Otherwise_the_command_warns_and_runs(string line, string ignored)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(0, await terminal.RunAsync(WithHeldOperation(api, line)));

        Assert.StartsWith($"Warning: '{ignored}'", terminal.Error, StringComparison.Ordinal);
        Assert.Contains("n3", terminal.Out, StringComparison.Ordinal);
    }

    private static string[] WithHeldOperation(ApiFixture api, string line)
    {
        FenceOperationDocument operation = api.Cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence);
        api.Cluster.Replace(operation with { Held = new FenceHoldDocument(FenceHoldCause.Attempts, "5 attempts have failed") });
        return line.Replace("ID", $"{operation.Id}").Replace("URL", $"{api.Address}").Split(' ');
    }
}
