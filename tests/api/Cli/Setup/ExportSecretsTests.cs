using Cluster.Api.Cli.Export;

namespace Cluster.Api.Cli.Tests;

public sealed class ExportSecretsTests
{
    [Theory]
    [InlineData("/bin/app|--pass|hunter2")]
    [InlineData("/bin/app|--api-key=hunter2")]
    [InlineData("/bin/sh|-c|app --password 'hunter2'")]
    [InlineData("/usr/bin/env|MYSQL_PWD=hunter2|app")]
    [InlineData("/usr/bin/mysqladmin|-phunter2|ping")]
    [InlineData("/usr/bin/redis-cli|-a|hunter2|ping")]
    [InlineData("/usr/bin/curl|-u|ada:hunter2|-H|Authorization: Bearer hunter2")]
    [InlineData("/usr/bin/psql|--no-password|shop|-p5432")]
    [InlineData("/bin/app|--password-file=/etc/app|--token-file|/etc/token|-u|1:1")]
    public void Only_the_arguments_with_a_secret_are_found(string line)
    {
        string[] words = line.Split('|');
        Assert.Equal(
            words.Where(word => word.Contains("hunter2", StringComparison.Ordinal)),
            words.Where((_, at) => ExportSecrets.InArgument(words, at)));
    }

    [Theory]
    [InlineData("proxy", "http://ada:hunter2@proxy.example", true)]
    [InlineData("options", "-v --password hunter2", true)]
    [InlineData("password", "file:secrets/pdu", false)]
    [InlineData("address", "10.0.1.1:623", false)]
    public void A_parameter_can_hold_a_secret_under_any_name(string name, string value, bool isSecret) =>
        Assert.Equal(isSecret, ExportSecrets.InDeviceParameter(name, value));
}
