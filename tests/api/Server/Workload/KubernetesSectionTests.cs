using Cluster.Api.Server.Configuration;

namespace Cluster.Api.Server.Tests.Workload;

public sealed class KubernetesSectionTests
{
    [Theory]
    [InlineData("kubernetes: {}", "127.0.0.1", "https://127.0.0.1/")]
    [InlineData("kubernetes: {}", "::1", "https://[::1]/")]
    [InlineData("kubernetes: { server: 'https://localhost:6443' }", "127.0.0.1", "https://localhost:6443/")]
    [InlineData("cluster: prod", "127.0.0.1", null)]
    public void A_pod_uses_its_own_API_server_only_with_the_section(string text, string host, string? server) =>
        Assert.Equal(server, Read(text, host)?.Access.Server.ToString());

    [Theory]
    [InlineData("", "needed outside a pod")]
    [InlineData("server: 'http://localhost'", "not an API server's address")]
    [InlineData("nodeNames: { n1: a/b }", "no Node's name")]
    [InlineData("nodeNames: { n1: a, n2: a }", "twice")]
    [InlineData("fenceNotReadyAfter: 5s", "at least 30s")]
    public void A_mistake_is_refused(string keys, string error) => Assert.Contains(
        error,
        Assert.Throws<ConfigurationException>(() => Read($"kubernetes: {{ {keys} }}", null)).Message,
        StringComparison.Ordinal);

    private static KubernetesConfiguration? Read(string text, string? host)
    {
        ConfigErrors errors = new("file");
        KubernetesConfiguration? read = KubernetesSection.Read(
            new YamlMap(YamlFile.Parse(text, "file"), "", errors), "/", name => name == "KUBERNETES_SERVICE_HOST" ? host : null);
        errors.ThrowIfAny();
        return read;
    }
}
