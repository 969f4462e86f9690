namespace Cluster.Fencing.Tests;

public sealed class FenceDeviceFindingTests
{
    private static readonly FenceDevice s_device = new("d", "test", ["n1"], new Dictionary<string, string> { ["pasword"] = "x" });

    [Fact]
    public void A_finding_is_about_its_parameter_and_not_about_one_that_it_mentions()
    {
        var findings = FenceParameterRules.Check(s_device, [new("password", Required: false, Secret: true, null, "")], false);

        var cause = Assert.Single(findings.Causes);
        Assert.Equal((FenceFindingKind.Parameter, "d", "pasword"), (cause.Kind, cause.Device, cause.Parameter));
        Assert.Contains("Did you mean 'password'?", Assert.Single(findings.Errors), StringComparison.Ordinal);
    }

    [Fact]
    public void A_refused_set_names_the_device_of_each_error()
    {
        var error = Assert.Throws<FenceConfigurationException>(() => FenceDeviceSet.Create(
            [s_device, s_device with { Name = "e" }], new FenceAgentRegistry([]), new SecretSource("/")));

        Assert.Equal(["d", "e"], error.Findings.Select(finding => finding.Device));
        Assert.Equal(error.Message.Split('\n'), error.Findings.Select(finding => finding.Text));
    }

    [Theory]
    [InlineData("No port.", "Fence device 'd': No port.")]
    [InlineData("Device 'd' has no port.", "Device 'd' has no port.")]
    public void The_text_of_a_plug_in_names_the_device_once(string message, string text) =>
        Assert.Equal(text, FenceDeviceFinding.OfError(s_device, new FenceConfigurationException(message)).Text);
}
