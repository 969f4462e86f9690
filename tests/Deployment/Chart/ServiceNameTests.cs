using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Chart.Tests;

/// <summary>Whether a daemon with a pod's file answers to the name of the service in front of it.</summary>
public sealed class ServiceNameTests
{
    [Fact]
    public async Task The_daemon_answers_to_the_name_of_its_service()
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync("one-node.yaml");
        string text = set.Of("ConfigMap").First().Text("data", "test-cluster-0.yaml");
        string service = Assert.Single(set.Of("Service"), one => one.Text("metadata", "labels", "app.kubernetes.io/component") == "api").Name();
        using var folder = new TemporaryFolder();
        CertificateFolder.CreateAuthority(folder["ca"], "test", 30, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(folder["ca"], folder["pki"], "test-cluster-0", [service], 30, DateTimeOffset.UtcNow);
        int api = FreePorts.Take(), peer = FreePorts.Take();
        await File.WriteAllTextAsync(
            folder["clusterd.yaml"],
            text.Replace("/etc/cluster", folder.Path, StringComparison.Ordinal)
                .Replace("/var/lib/cluster", folder["data"], StringComparison.Ordinal)
                .Replace("/run/cluster", folder["run"], StringComparison.Ordinal)
                .Replace("test-cluster-0.test-cluster-peers.default.svc.cluster.local:7100", $"127.0.0.1:{peer}", StringComparison.Ordinal)
                .Replace("[::]:7200", $"127.0.0.1:{api}", StringComparison.Ordinal));
        using var daemon = Process.Start(RepositoryLayout.Program("api/Server", "clusterd"), ["--config", folder["clusterd.yaml"]]);
        try
        {
            using HttpClient client = Client(folder["pki/ca.crt"], api);
            await Eventually.Holds(() => IsReadyAsync(client, service), $"the daemon answers to {service}");
        }
        finally
        {
            daemon.Kill(entireProcessTree: true);
            await daemon.WaitForExitAsync();
        }
    }

    private static async Task<bool> IsReadyAsync(HttpClient client, string service)
    {
        try
        {
            using HttpResponseMessage answer = await client.GetAsync(new Uri($"https://{service}:7200/healthz/ready"));
            Assert.NotEqual(HttpStatusCode.MisdirectedRequest, answer.StatusCode);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return false;
        }
    }

    /// <summary>Takes any name to the daemon, as the service's does, and checks the certificate as a caller would.</summary>
    private static HttpClient Client(string authority, int port)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(X509CertificateLoader.LoadCertificateFromFile(authority));
        return new HttpClient(new SocketsHttpHandler
        {
            SslOptions = { CertificateChainPolicy = trust },
            ConnectCallback = async (_, cancellation) =>
            {
                var socket = new System.Net.Sockets.Socket(System.Net.Sockets.SocketType.Stream, System.Net.Sockets.ProtocolType.Tcp);
                try
                {
                    await socket.ConnectAsync(IPAddress.Loopback, port, cancellation);
                    return new System.Net.Sockets.NetworkStream(socket, ownsSocket: true);
                }
                catch
                {
                    socket.Dispose();
                    throw;
                }
            },
        });
    }
}
