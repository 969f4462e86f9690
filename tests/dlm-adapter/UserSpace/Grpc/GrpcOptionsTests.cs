using System.CommandLine;
using System.Net;
using Cluster.Locks.UserSpace.Server;
using Cluster.Transport.Security;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class GrpcOptionsTests
{
    private const string Files = "--grpc-ca a --grpc-cert c --grpc-key k";

    private readonly RootCommand _root = [];
    private readonly GrpcOptions _options = new();

    public GrpcOptionsTests() => _options.AddTo(_root);

    [Fact]
    public void The_options_reach_the_settings()
    {
        Assert.Null(_options.Read(_root.Parse("")));
        Assert.Equal(new GrpcSettings { Socket = "/s" }, _options.Read(_root.Parse("--grpc-socket /s")));
        Assert.Equal(
            new GrpcSettings
            {
                Listen = new IPEndPoint(IPAddress.Loopback, 7400),
                Tls = new PeerTlsFiles("a", "c", "k"),
                Timeout = TimeSpan.FromSeconds(3),
            },
            _options.Read(_root.Parse($"--grpc-listen 127.0.0.1:7400 {Files} --grpc-timeout 3")));
    }

    [Theory]
    [InlineData("--grpc-listen 127.0.0.1:7400 --grpc-ca a", "also give --grpc-cert, --grpc-key")]
    [InlineData(Files, "also give --grpc-listen")]
    [InlineData($"--grpc-listen 127.0.0.1 {Files}", "not ADDRESS:PORT")]
    [InlineData("--grpc-timeout 0", "from 1 to 3600")]
    public void A_mistake_is_named(string arguments, string error) =>
        Assert.Contains(error, Assert.Single(_root.Parse(arguments).Errors).Message, StringComparison.Ordinal);
}
