namespace Cluster.Fencing.Exec.Tests;

/// <summary>Every agent that is installed here, each asked for its own description.</summary>
[Tier(Tier.Default)]
public sealed class RealMetadataTests
{
    private const string Folder = "/usr/sbin";

    // A question to the operator, and no agent of the interface: it has no metadata.
    private const string AskManual = "fence_ack_manual";

    public static TheoryData<string> Installed()
    {
        string[] names = Directory.Exists(Folder)
            ? [.. Directory.EnumerateFiles(Folder, "fence_*").Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)]
            : [];
        return new TheoryData<string>(names is [] ? ["none"] : names);
    }

    [Tier(Tier.Full)]
    [Theory]
    [MemberData(nameof(Installed))]
    public async Task Its_description_is_understood(string name)
    {
        Assert.SkipUnless(name != "none", "not installed: fence-agents");
        if (name == AskManual)
        {
            var error = await Assert.ThrowsAsync<FenceConfigurationException>(() => DescribeAsync(name));
            Assert.Contains(name, error.Message, StringComparison.Ordinal);
            return;
        }

        var described = await DescribeAsync(name);
        Assert.StartsWith("exec:fence_", described.Agent, StringComparison.Ordinal);
        Assert.NotEmpty(described.Summary);
        Assert.DoesNotContain(described.Parameters, parameter => parameter.Name is "action" or "port" or "nodename");
        Assert.Equal(described.Parameters.Count, described.Parameters.Select(parameter => parameter.Name).Distinct().Count());
        foreach (var parameter in described.Parameters)
        {
            Assert.NotEmpty(parameter.Description);
            Assert.Equal(parameter.Type == FenceParameterType.Choice, parameter.Choices.Count > 0);
            if (parameter.ReplacedBy is { } heir)
            {
                Assert.Contains(described.Parameters, other => other.Name == heir || heir is "plug" or "nodename");
            }
        }
    }

    [Theory]
    [InlineData("fence_ipmilan")]
    [InlineData("fence_scsi")]
    [InlineData("fence_kdump")]
    [InlineData("fence_virsh")]
    [InlineData(AskManual)]
    public Task So_is_that_of_one_agent_of_each_kind(string name) =>
        Its_description_is_understood(File.Exists(Path.Combine(Folder, name)) ? name : "none");

    [Fact]
    public async Task Types_choices_defaults_older_names_and_secrets_of_fence_ipmilan_are_told()
    {
        Assert.SkipUnless(Programs.Installed("fence_ipmilan"), Programs.Missing("fence_ipmilan"));
        var described = await DescribeAsync("fence_ipmilan");
        FenceParameter Of(string name) => described.Parameters.Single(parameter => parameter.Name == name);
        Assert.Equal((FenceAgentKind.Power, false, false, false),
            (described.Kind, described.UnfencesAtJoin, described.OnRunsOnTarget, described.AcceptsOtherParameters));
        Assert.Equal([FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor], described.Actions);
        Assert.Equal((FenceParameterType.Choice, "administrator"), (Of("privlvl").Type, Of("privlvl").Default));
        Assert.Equal(["callback", "user", "operator", "administrator"], Of("privlvl").Choices);
        Assert.Equal((FenceParameterType.Boolean, FenceParameterType.Integer, FenceParameterType.Duration),
            (Of("lanplus").Type, Of("ipport").Type, Of("power_timeout").Type));
        Assert.Equal((true, "ip"), (Of("ipaddr").Deprecated, Of("ipaddr").ReplacedBy));
        Assert.Equal((true, true, "password"), (Of("passwd").Secret, Of("passwd").Deprecated, Of("passwd").ReplacedBy));
        Assert.True(Of("password").Secret);
        Assert.False(Of("password_script").Secret);
        Assert.False(Of("plug").Required);
    }

    [Fact]
    public async Task Fence_scsi_cuts_off_and_unfences_at_join_on_the_target()
    {
        Assert.SkipUnless(Programs.Installed("fence_scsi"), Programs.Missing("fence_scsi"));
        var described = await DescribeAsync("fence_scsi");
        Assert.Equal((FenceAgentKind.Fabric, true, true), (described.Kind, described.UnfencesAtJoin, described.OnRunsOnTarget));
    }

    [Theory]
    [InlineData("fence_ovh")]
    [InlineData("fence_sbd")]
    public async Task An_agent_that_can_prove_nothing_offers_no_off(string name)
    {
        Assert.SkipUnless(Programs.Installed(name), Programs.Missing(name));
        Assert.DoesNotContain(FenceAction.Off, (await DescribeAsync(name)).Actions);
    }

    private static Task<FenceAgentDescription> DescribeAsync(string name) => new ExecAgentFactory().DescribeAsync(
        new FenceDevice("dev1", "exec", [], new Dictionary<string, string> { ["agent"] = $"{Folder}/{name}" }),
        TestContext.Current.CancellationToken);
}
