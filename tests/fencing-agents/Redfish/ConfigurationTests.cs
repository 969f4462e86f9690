namespace Cluster.Fencing.Redfish.Tests;

public sealed class ConfigurationTests
{
    [Theory]
    [InlineData("address", "https://10.0.0.1")]
    [InlineData("address", "10.0.0.1:443")]
    [InlineData("address", "10.0.0.1/redfish")]
    [InlineData("address", "")]
    [InlineData("port", "70000")]
    [InlineData("user", "")]
    [InlineData("user", "a:b")]
    [InlineData("uuid", "not-a-uuid")]
    [InlineData("authentication", "digest")]
    [InlineData("tls", "off")]
    [InlineData("fingerprint", "abc")]
    [InlineData("fingerprint", "zz00000000000000000000000000000000000000000000000000000000000000")]
    [InlineData("caFile", "relative.pem")]
    [InlineData("caFile", "/no/such/file.pem")]
    [InlineData("answerSeconds", "0")]
    public void A_parameter_that_is_wrong_is_named_with_its_device(string name, string value)
    {
        using var folder = new TemporaryFolder();
        var error = Assert.Throws<FenceConfigurationException>(() => Create(folder, (name, value)));
        Assert.Contains("'bmc7'", error.Message, StringComparison.Ordinal);
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("caFile", "/etc/ssl/certs/x.pem")]
    [InlineData("fingerprint", "0000000000000000000000000000000000000000000000000000000000000000")]
    [InlineData("certificateName", "bmc")]
    public void Plain_http_and_certificates_contradict_each_other(string name, string value)
    {
        using var folder = new TemporaryFolder();
        var error = Assert.Throws<FenceConfigurationException>(() => Create(folder, ("tls", "plain"), (name, value)));
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_ca_file_without_a_certificate_is_refused()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["empty.pem"], "nothing");
        var error = Assert.Throws<FenceConfigurationException>(() => Create(folder, ("caFile", folder["empty.pem"])));
        Assert.Contains("no certificate", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.1", "BMC https://10.0.0.1")]
    [InlineData("bmc-1.example.org", "BMC https://bmc-1.example.org")]
    [InlineData("fd00::1", "BMC https://[fd00::1]")]
    [InlineData("[fd00::1]", "BMC https://[fd00::1]")]
    public void Addresses_are_names_and_numbers(string address, string called)
    {
        var device = new FenceDevice("bmc7", "redfish", ["n1"], new Dictionary<string, string>
        {
            ["address"] = address,
            ["user"] = "admin",
            ["password"] = "file:password",
        });
        Assert.Equal(called, RedfishOptions.From(device).Bmc);
    }

    [Fact]
    public void A_password_of_two_lines_is_refused_and_not_shown()
    {
        using var folder = new TemporaryFolder();
        folder.Secret("password", "s3cret\nmore");
        var error = Assert.Throws<FenceConfigurationException>(() => Create(folder));
        Assert.DoesNotContain("s3cret", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plug_in_describes_itself()
    {
        var description = await new RedfishAgentFactory().DescribeAsync(null, CancellationToken.None);
        Assert.Equal(("redfish", FenceAgentKind.Power, true), (description.Agent, description.Kind, description.CanList));
        Assert.Equal(["address", "user", "password"], description.Parameters.Where(each => each.Required).Select(each => each.Name));
        Assert.Equal(["password"], description.Parameters.Where(each => each.Secret).Select(each => each.Name));
    }

    private static void Create(TemporaryFolder folder, params (string Name, string Value)[] more)
    {
        if (!File.Exists(folder["password"]))
        {
            folder.Secret("password", "s3cret");
        }

        var parameters = new Dictionary<string, string>
        {
            ["address"] = "127.0.0.1",
            ["user"] = "admin",
            ["password"] = "file:password",
        };
        foreach (var (name, value) in more)
        {
            parameters[name] = value;
        }

        new RedfishAgentFactory().Create(new FenceDevice("bmc7", "redfish", ["n1"], parameters), new SecretSource(folder.Path));
    }
}
