using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A lockd in this process that serves gRPC on a Unix socket and on loopback, beside another node.</summary>
internal sealed class GrpcNode : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<GrpcChannel> _channels = [];
    private readonly int _port = FreePorts.Take();

    public TrackedNode Node { get; private set; } = null!;

    public string AuthorityFile => _folder["lockd/ca.crt"];

    public string OtherAuthorityFile => _folder["other/ca.crt"];

    public static async Task<GrpcNode> StartAsync(Func<LockdSettings, LockdSettings>? adjust = null)
    {
        GrpcNode made = new();
        TemporaryFolder folder = made._folder;
        CertificateFolder.CreateAuthority(folder["ca"], "locks", 2, DateTimeOffset.UtcNow.AddDays(-1.5));
        CertificateFolder.CreateAuthority(folder["other"], "locks", 2, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(folder["ca"], folder["lockd"], "n1", ["127.0.0.1"], 1, DateTimeOffset.UtcNow);
        GrpcSettings grpc = new()
        {
            Socket = folder["grpc.sock"],
            Listen = new IPEndPoint(IPAddress.Loopback, made._port),
            Tls = new PeerTlsFiles(made.AuthorityFile, folder["lockd/n1.crt"], folder["lockd/n1.key"]),
            Timeout = TimeSpan.FromHours(1),
        };
        adjust ??= settings => settings;
        made.Node = await TrackedNode.StartAsync(
            settings => adjust(settings with { Grpc = grpc, RequiredEvidence = Evidence.LeaseExpired }));
        return made;
    }

    public static async Task<ServerMessage> NextAsync(IAsyncStreamReader<ServerMessage> stream)
    {
        Assert.True(await Eventually.Ends(stream.MoveNext(), "the next message"));
        return stream.Current;
    }

    /// <summary>Takes the lock "r".</summary>
    public static async Task<(AsyncServerStreamingCall<ServerMessage> Call, Welcome Welcome)> HoldAsync(
        LockService.LockServiceClient client, string id = "")
    {
        AsyncServerStreamingCall<ServerMessage> call = client.Lock(new LockRequest { Id = id, Space = "s", Resource = "r" });
        Welcome welcome = (await NextAsync(call.ResponseStream)).Welcome;
        Assert.Equal(Mode.Ex, (await NextAsync(call.ResponseStream)).Granted.Held.Mode);
        return (call, welcome);
    }

    /// <summary>Reads a stream to its end.</summary>
    public static async Task<Grpc.Core.Status> EndOfAsync(IAsyncStreamReader<ServerMessage> stream)
    {
        try
        {
            while (await Eventually.Ends(stream.MoveNext(), "the end of the call"))
            {
            }

            return Grpc.Core.Status.DefaultSuccess;
        }
        catch (RpcException e)
        {
            return e.Status;
        }
    }

    /// <summary>Asks for the lock "r" on the other node.</summary>
    public async Task<HeldLock> RivalAsync(LockFlags flags = LockFlags.None) =>
        await (await Node.Others[0].ConnectAsync()).LockAsync("r", LockMode.EX, new LockRequestOptions { Flags = flags });

    public LockService.LockServiceClient Local() => Connect("http://localhost", UnixHttp.Handler(_folder["grpc.sock"]));

    public LockService.LockServiceClient Remote(string name = "app") => Remote(Issue(name, "lock"));

    public LockService.LockServiceClient Remote(X509Certificate2? certificate)
    {
        X509ChainPolicy trust = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.ImportFromPemFile(_folder["ca/ca.crt"]);
        SslClientAuthenticationOptions tls = new()
        {
            CertificateChainPolicy = trust,
            ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, true),
        };
        return Connect($"https://127.0.0.1:{_port}", new SocketsHttpHandler { UseProxy = false, SslOptions = tls });
    }

    /// <summary>A user's certificate that lasts a day; the role "node" gives a node's.</summary>
    public X509Certificate2 Issue(string name, string role, string ca = "ca", double daysAgo = 0)
    {
        using CertificateAuthority authority = CertificateFolder.OpenAuthority(_folder[ca]);
        DateTimeOffset from = DateTimeOffset.UtcNow.AddDays(-daysAgo);
        return role == "node" ? authority.Issue(name, [], 1, from) : authority.IssueUser(name, role, 1, from);
    }

    public async ValueTask DisposeAsync()
    {
        _channels.ForEach(channel => channel.Dispose());
        await Node.DisposeAsync();
        _folder.Dispose();
    }

    private LockService.LockServiceClient Connect(string address, SocketsHttpHandler handler)
    {
        _channels.Add(GrpcChannel.ForAddress(address, new() { HttpHandler = handler, DisposeHttpClient = true }));
        return new LockService.LockServiceClient(_channels[^1]);
    }
}
