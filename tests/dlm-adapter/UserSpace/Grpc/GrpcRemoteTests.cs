using System.Security.Cryptography.X509Certificates;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership.Protocol;
using Cluster.Transport.Security;
using Grpc.Core;
using static Cluster.Locks.UserSpace.Tests.GrpcNode;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>gRPC by TCP, where the holder has a lease.</summary>
[Tier(Tier.Full)]
public sealed class GrpcRemoteTests
{
    private static readonly LockRequest s_request = new() { Space = "s", Resource = "r" };

    [Sample]
    [Theory]
    [InlineData("the call breaks")]
    [InlineData("lockd stops")]
    public async Task The_lock_passes_on_only_after_the_lease(string failure)
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Remote();
        var (call, welcome) = await HoldAsync(client);
        Task<MonotonicTime> grantedAt = GrantedAtAsync();
        await NextAsync(call.ResponseStream);
        MonotonicTime asked = BootTime.Now;
        Lease lease = await client.RenewAsync(new RenewRequest { Welcome = welcome });

        if (failure == "lockd stops")
        {
            await node.Node.Lockd.DisposeAsync();
        }
        else
        {
            call.Dispose();
        }

        Assert.Equal(1600u, lease.ValidMs);
        Assert.True(await Eventually.Ends(grantedAt, "the rival's grant") >= asked + TimeSpan.FromMilliseconds(lease.ValidMs));
        await node.Node.UntilCallsAsync("add release");

        async Task<MonotonicTime> GrantedAtAsync()
        {
            await node.RivalAsync();
            return BootTime.Now;
        }
    }

    [Fact]
    public async Task A_client_that_does_not_renew_loses_its_lock()
    {
        await using GrpcNode node =
            await StartAsync(settings => settings with { Grpc = settings.Grpc! with { Timeout = TimeSpan.FromSeconds(1) } });
        LockService.LockServiceClient client = node.Remote();
        var (call, welcome) = await HoldAsync(client);

        await Eventually.Ends(node.RivalAsync(), "the rival's grant");

        Assert.Contains("not renewed", (await EndOfAsync(call.ResponseStream)).Detail, StringComparison.Ordinal);
        Assert.Equal(StatusCode.NotFound, await RenewAsync(client, welcome));
    }

    [Fact]
    public async Task The_end_of_the_incarnation_ends_the_call_and_the_renewals()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Remote();
        var (call, welcome) = await HoldAsync(client);

        node.Node.Others.Cluster.EndIncarnation(node.Node.Node, "the daemon was restarted");

        Assert.Equal(StatusCode.Unavailable, (await EndOfAsync(call.ResponseStream)).StatusCode);
        Assert.Equal(StatusCode.NotFound, await RenewAsync(client, welcome));
    }

    [Fact]
    public async Task Only_its_own_client_renews_or_unlocks_a_session()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Remote();
        var (call, welcome) = await HoldAsync(client);
        UnlockRequest unlock = new() { Welcome = welcome, IsLast = true };
        ClientMessage[] greetings =
        [
            new() { ReleaseHolder = new ReleaseHolder { Member = welcome.Member, Sessions = { welcome.Session } } },
            new() { Hello = new Hello { Version = 1, Space = "s", Resume = new() { Session = welcome.Session } } },
        ];

        LockService.LockServiceClient other = node.Remote("other");
        Assert.Equal(StatusCode.PermissionDenied, await RenewAsync(other, welcome));
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(async () => await other.UnlockAsync(unlock));
        Assert.Equal(StatusCode.PermissionDenied, refusal.StatusCode);
        foreach (ClientMessage greeting in greetings)
        {
            using var session = other.Session();
            await session.RequestStream.WriteAsync(greeting);
            Assert.Equal(StatusCode.PermissionDenied, (await EndOfAsync(session.ResponseStream)).StatusCode);
        }

        Assert.Equal(StatusCode.OK, await RenewAsync(client, welcome));
        Assert.True((await client.UnlockAsync(unlock)).IsDone);
        Assert.Equal(StatusCode.OK, (await EndOfAsync(call.ResponseStream)).StatusCode);
        Assert.Equal(StatusCode.NotFound, await RenewAsync(client, welcome));
        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Fact]
    public async Task Each_name_has_limits_of_its_own_and_operators_see_it()
    {
        await using GrpcNode node = await StartAsync(settings => settings with { MaxSessionsPerProcess = 1 });
        await HoldAsync(node.Remote("leaky"));
        var holders = node.Node.Ask(
            new LockQuestion { Topic = LockTopic.Processes, Locks = [$"{node.Node.Others.Cluster.Joined[1]}/1"] },
            InspectionJson.Default.LockProcessReport).Processes;

        Grpc.Core.Status second = await EndOfAsync(node.Remote("leaky").Lock(s_request).ResponseStream);
        ServerMessage other = await NextAsync(node.Remote("other").Lock(s_request).ResponseStream);

        Assert.Contains("/lock/leaky has reached lockd's limit", second.Detail, StringComparison.Ordinal);
        Assert.NotNull(other.Welcome);
        Assert.EndsWith("/lock/leaky", Assert.Single(holders).Value.Command, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lock_space_that_demands_fencing_refuses_the_client()
    {
        await using GrpcNode node = await StartAsync(settings => settings with { RequiredEvidence = Evidence.ConfirmedByHuman });

        Grpc.Core.Status status = await EndOfAsync(node.Remote().Lock(s_request).ResponseStream);

        Assert.Equal(StatusCode.PermissionDenied, status.StatusCode);
        Assert.Contains("lease-expired", status.Detail, StringComparison.Ordinal);
        Assert.Equal("", node.Node.Daemon.Calls);
    }

    [Fact]
    public async Task Only_a_valid_certificate_with_the_role_gets_in()
    {
        await using GrpcNode node = await StartAsync();
        X509Certificate2?[] refused =
        [
            null,
            node.Issue("ada", "admin"),
            node.Issue("n2", "node"),
            node.Issue("app", "lock", ca: "other"),
            node.Issue("app", "lock", daysAgo: 1.25),
        ];

        foreach (X509Certificate2? certificate in refused)
        {
            Grpc.Core.Status status = await EndOfAsync(node.Remote(certificate).Lock(s_request).ResponseStream);
            Assert.NotNull(status.DebugException); // The connection failed; no call was answered.
        }

        Assert.Equal("", node.Node.Daemon.Calls);
        Assert.Contains("--role lock", node.Node.Logger.ToString(), StringComparison.Ordinal);
        await HoldAsync(node.Remote());
    }

    [Fact]
    public async Task Replacing_the_CA_ends_the_renewals_on_an_open_connection()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Remote();
        Welcome welcome = (await HoldAsync(client)).Welcome;

        File.Copy(node.OtherAuthorityFile, node.AuthorityFile, overwrite: true);

        await Eventually.Holds(async () => await RenewAsync(client, welcome) == StatusCode.Unauthenticated, "the refusal");
    }

    [Fact]
    public async Task A_revocation_ends_the_open_calls_of_that_client_only()
    {
        using TemporaryFolder folder = new();
        await using GrpcNode node = await StartAsync(settings => settings with { MemberSocket = folder["m"] });
        using AsyncServerStreamingCall<ServerMessage> call = (await HoldAsync(node.Remote())).Call;

        RevocationList list = new([new CertificateIdentity(false, "app", "", long.MaxValue)]);
        await File.WriteAllTextAsync(RevocationList.PathBeside(folder["m"]), list.ToText());

        Assert.NotEqual(StatusCode.OK, (await EndOfAsync(call.ResponseStream)).StatusCode);
        Assert.NotNull((await EndOfAsync(node.Remote().Lock(s_request).ResponseStream)).DebugException);
        Assert.NotNull((await NextAsync(node.Remote("other").Lock(s_request).ResponseStream)).Welcome);
    }

    private static async Task<StatusCode> RenewAsync(LockService.LockServiceClient client, Welcome welcome)
    {
        try
        {
            await client.RenewAsync(new RenewRequest { Welcome = welcome });
            return StatusCode.OK;
        }
        catch (RpcException e)
        {
            return e.StatusCode;
        }
    }
}
