using System.CommandLine;
using System.Net;
using Cluster.Transport.Security;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The command line's options for gRPC.</summary>
internal sealed class GrpcOptions
{
    private const int MaxTimeoutSeconds = 3600;

    private readonly Option<string> _socket = Text("--grpc-socket", "PATH", "A Unix socket for gRPC; its folder must exist.");
    private readonly Option<string> _ca = Text("--grpc-ca", "FILE", "The CA that signs the clients of --grpc-listen.");
    private readonly Option<string> _certificate = Text("--grpc-cert", "FILE", "The certificate that --grpc-listen shows.");
    private readonly Option<string> _key = Text("--grpc-key", "FILE", "The key of --grpc-cert.");

    private readonly Option<EndPoint> _listen = new("--grpc-listen")
    {
        Description = "Serve gRPC with mutual TLS to clients off the node, in lock spaces that accept lease-expired as evidence.",
        HelpName = "ADDRESS:PORT",
        CustomParser = result =>
        {
            EndPoint? parsed = HostText.Listener(result.Tokens.Single().Value);
            if (parsed is null or IPEndPoint { Port: 0 } or DnsEndPoint { Port: 0 })
            {
                result.AddError($"--grpc-listen: '{result.Tokens.Single().Value}' is not ADDRESS:PORT");
            }

            return parsed;
        },
    };

    private readonly DurationOption _timeout = new("--grpc-timeout")
    {
        Description = "How long a client off the node may go without renewing its lease before it loses its locks.",
        DefaultValueFactory = _ => new GrpcSettings().Timeout.TotalSeconds,
        Min = 1,
        Max = MaxTimeoutSeconds,
    };

    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[_socket, _listen, _ca, _certificate, _key, _timeout])
        {
            command.Options.Add(option);
        }

        Option[] together = [_listen, _ca, _certificate, _key];
        command.Validators.Add(result =>
        {
            string[] missing = [.. together.Where(option => result.GetResult(option) is null).Select(option => option.Name)];
            if (missing.Length > 0 && missing.Length < together.Length)
            {
                result.AddError($"gRPC by TCP needs an address and mutual TLS; also give {string.Join(", ", missing)}");
            }
        });
    }

    /// <summary>Null if no gRPC is asked for.</summary>
    public GrpcSettings? Read(ParseResult parsed)
    {
        GrpcSettings settings = new()
        {
            Socket = parsed.GetValue(_socket),
            Listen = parsed.GetValue(_listen) is { } listen ? HostText.Resolve(listen) : null,
            Tls = parsed.GetValue(_ca) is { } ca
                ? new PeerTlsFiles(ca, parsed.GetRequiredValue(_certificate), parsed.GetRequiredValue(_key))
                : null,
            Timeout = _timeout.Read(parsed),
        };
        return settings is { Socket: null, Listen: null } ? null : settings;
    }

    private static Option<string> Text(string name, string unit, string description) =>
        new(name) { Description = description, HelpName = unit };
}
