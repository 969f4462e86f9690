using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests.Access;

/// <summary>What those can do to a daemon who may do little or nothing.</summary>
[Tier(Tier.Default)]
public sealed class StrangerTests : IDisposable
{
    private const string Request = "GET /healthz/live HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private readonly List<Socket> _sockets = [];

    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());

    [Fact]
    public async Task One_address_does_not_get_all_connections_and_those_that_it_closes_are_free_again()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(maxConnections: 16);
        Assert.Equal(12, await CountServedAsync(api, "127.0.0.2", 20));
        Assert.Equal(3, await CountServedAsync(api, "127.0.0.3", 20));
        Assert.Equal(1, await CountServedAsync(api, "127.0.0.4", 20));
        using HttpClient local = api.SocketClient();
        Assert.Contains("cluster_api_connections_refused_total 44", await local.GetStringAsync("/metrics"), StringComparison.Ordinal);

        Dispose();
        await Eventually.Holds(async () => await CountServedAsync(api, "127.0.0.2", 1) == 1, "a place to be free");
    }

    [Fact]
    public async Task Little_is_read_ahead_of_who_sends_and_never_reads()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Socket socket = await ConnectAsync(api, "127.0.0.1");
        (socket.SendBufferSize, socket.ReceiveBufferSize, socket.Blocking) = (4096, 4096, false);
        byte[] requests = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(Request, 100_000)));
        int sent = 0;
        while (sent < requests.Length && socket.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectWrite))
        {
            sent += socket.Send(requests.AsSpan(sent), SocketFlags.None, out _);
        }

        Assert.InRange(sent, 1, 256 * 1024);
    }

    [Fact]
    public async Task Headers_that_do_not_come_to_an_end_are_not_waited_for()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(limits: ApiFixture.ShortLimits with { HeadersWait = TimeSpan.FromMilliseconds(100) });
        Socket socket = await ConnectAsync(api, "127.0.0.1");
        Assert.StartsWith("HTTP/1.1 408", await AskAsync(socket, Request[..^2]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Viewers_who_take_all_streams_leave_the_unix_socket_its_own()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(limits: ApiFixture.ShortLimits with { Streams = 1 });
        await using SseReader all = await SseReader.OpenAsync(api.Client, "/v1/events");
        using HttpClient local = api.SocketClient();
        await using SseReader own = await SseReader.OpenAsync(local, "/v1/events");
        api.Cluster.EmitDown(7);
        Assert.Equal("7.1", (await own.NextAsync()).Id);
    }

    [Fact]
    public async Task A_stream_ends_with_its_token_and_not_before()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(limits: ApiFixture.ShortLimits with { StreamRecheck = TimeSpan.FromMilliseconds(10) });
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", RoleTests.Issue(api.Cluster, ApiRole.Viewer));
        await using SseReader stream = await SseReader.OpenAsync(api.Client, "/v1/events");
        for (int silences = 0; silences < 3; silences++)
        {
            await stream.NextCommentAsync();
        }

        api.Cluster.Tokens[0] = api.Cluster.Tokens[0] with { IsRevoked = true };
        await Assert.ThrowsAsync<EndOfStreamException>(() => Eventually.Ends(stream.NextAsync(), "the end of the stream"));
    }

    [Fact]
    public async Task Nothing_is_fetched_that_a_callers_certificate_names()
    {
        using var folder = new TemporaryFolder();
        string authority = CertificateFolder.CreateAuthority(folder["ca"], "test", 10, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(folder["ca"], folder["n1"], "n1", ["127.0.0.1"], 10, DateTimeOffset.UtcNow);
        await using ApiFixture api = await ApiFixture.StartAsync(tls: new ApiTlsFiles(folder["n1/n1.crt"], folder["n1/n1.key"], authority));
        using var elsewhere = new TcpListener(IPAddress.Loopback, 0);
        elsewhere.Start();
        using X509Certificate2 own = CertificateNaming($"http://{elsewhere.LocalEndpoint}/issuer.cer");
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(authority);
        using var client = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = { CertificateChainPolicy = trust, ClientCertificateContext = SslStreamCertificateContext.Create(own, [], offline: true) },
        });

        using HttpResponseMessage answer = await client.GetAsync(new Uri(api.Address, "/healthz/live"));

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.False(elsewhere.Pending());
    }

    private static X509Certificate2 CertificateNaming(string issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=stranger", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [issuer]));
        using X509Certificate2 bare = request.Create(
            new X500DistinguishedName("CN=nobody"), X509SignatureGenerator.CreateForECDsa(key), DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1), [1]);
        return bare.CopyWithPrivateKey(key);
    }

    private static async Task<string> AskAsync(Socket socket, string request)
    {
        try
        {
            await socket.SendAsync(Encoding.ASCII.GetBytes(request));
            byte[] answer = new byte[1024];
            return Encoding.ASCII.GetString(answer, 0, await Eventually.Ends(socket.ReceiveAsync(answer), "an answer, or the end of the connection"));
        }
        catch (SocketException)
        {
            return "";
        }
    }

    private async Task<Socket> ConnectAsync(ApiFixture api, string from)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        await socket.ConnectAsync(IPAddress.Loopback, api.Address.Port);
        return socket;
    }

    /// <summary>Those that are served stay open.</summary>
    private async Task<int> CountServedAsync(ApiFixture api, string from, int connections)
    {
        int served = 0;
        for (int made = 0; made < connections; made++)
        {
            served += (await AskAsync(await ConnectAsync(api, from), Request)).StartsWith("HTTP/1.1 200", StringComparison.Ordinal) ? 1 : 0;
        }

        return served;
    }
}
