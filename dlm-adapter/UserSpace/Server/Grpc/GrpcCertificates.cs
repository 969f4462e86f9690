using System.Net;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Cluster.Transport.Security;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Mutual TLS for clients off the node. Changed files count without a restart, also for open connections.</summary>
internal sealed class GrpcCertificates
{
    /// <summary>The role in a client's certificate. The REST API has no such role, and a user's name is no node's.</summary>
    public const string Role = "lock";

    private const string Remedy = $"issue a certificate with 'clusterctl pki user NAME --role {Role}' from the CA in --grpc-ca";
    private const long VerdictLastsMs = 1000;
    private const long LogPauseMs = 10_000;

    private readonly ServerCertificate _files;
    private readonly GrpcRevocations _revocations;
    private readonly ILogger _logger;

    // Building a chain costs more than all the rest of a renewal.
    private readonly ConditionalWeakTable<X509Certificate2, Verdict> _verdicts = [];
    private long _logAgainAt;

    /// <exception cref="IOException">The files can't be used.</exception>
    public GrpcCertificates(PeerTlsFiles files, GrpcRevocations revocations, ILogger logger)
    {
        _revocations = revocations;
        _logger = logger;
        try
        {
            _files = new ServerCertificate(files.Certificate, files.Key, files.Authority);
            _files.ReportUnusableTo(problem => GrpcLog.FilesUnusable(logger, problem));
        }
        catch (CertificateException e)
        {
            throw new IOException(
                $"cannot serve gRPC with --grpc-ca, --grpc-cert and --grpc-key: {e.Message.TrimEnd('.')}; give the ca.crt, "
                    + "certificate and key from 'clusterctl pki issue'",
                e);
        }
    }

    /// <summary>Why a certificate for which <see cref="NameOf"/> finds no name is refused.</summary>
    public string RefusalOf(X509Certificate2? certificate) =>
        certificate is null
            ? $"it has no certificate; {Remedy}"
            : $"its certificate is not accepted, because {Judge(certificate).Refusal}; {Remedy}";

    /// <summary>The handshake of a new connection. A client without a valid certificate does not get as far as HTTP.</summary>
    public SslServerAuthenticationOptions HandshakeWith(EndPoint? address)
    {
        SslServerAuthenticationOptions options = _files.Handshake(
            SslApplicationProtocol.Http2, (_, certificate, _, _) => Admits(certificate as X509Certificate2, address));
        options.AllowTlsResume = false;
        return options;
    }

    /// <summary>The lock client that a certificate proves at the moment, or null.</summary>
    public string? NameOf(X509Certificate2? certificate) => certificate is null ? null : Judge(certificate).Name;

    private Verdict Judge(X509Certificate2 certificate)
    {
        if (!_verdicts.TryGetValue(certificate, out Verdict? verdict) || Environment.TickCount64 >= verdict.Until)
        {
            string? refusal = "it was revoked";
            UserName? user = _revocations.Covers(certificate)
                ? null
                : UserName.Of(certificate, _files.Authorities, DateTimeOffset.UtcNow, out refusal);
            verdict = new Verdict(
                user is { Role: Role } ? user.ToString() : null,
                refusal ?? $"it has the role '{user?.Role}'",
                Environment.TickCount64 + VerdictLastsMs);
            _verdicts.AddOrUpdate(certificate, verdict);
        }

        return verdict;
    }

    private bool Admits(X509Certificate2? certificate, EndPoint? address)
    {
        bool isValid = NameOf(certificate) is not null;
        if (!isValid && Environment.TickCount64 >= Volatile.Read(ref _logAgainAt))
        {
            Volatile.Write(ref _logAgainAt, Environment.TickCount64 + LogPauseMs);
            GrpcLog.Refused(_logger, address, RefusalOf(certificate));
        }

        return isValid;
    }

    private sealed record Verdict(string? Name, string Refusal, long Until);
}
