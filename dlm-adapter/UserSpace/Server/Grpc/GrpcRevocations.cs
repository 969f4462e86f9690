using System.Security.Cryptography.X509Certificates;
using Cluster.Transport.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Follows the list of revoked certificates that the daemon publishes beside its member socket.</summary>
internal sealed class GrpcRevocations(string? memberSocket, ILogger logger)
{
    private const int IntervalMs = 500;

    private readonly Lock _gate = new();
    private RevocationList _list = RevocationList.Empty;
    private long _readAgainAt;
    private string? _problem;

    public bool Covers(X509Certificate2? certificate) => Current().Covers(CertificateIdentity.Of(certificate));

    /// <summary>Serves a connection until its certificate is revoked. Its locks pass on only when its leases are over.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        CertificateIdentity? client = CertificateIdentity.Of(connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate);
        Task served = next(connection);
        while (!served.IsCompleted)
        {
            await served.WaitAsync(TimeSpan.FromMilliseconds(IntervalMs)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!served.IsCompleted && Current().Covers(client))
            {
                connection.Abort();
                break;
            }
        }

        await served.ConfigureAwait(false);
    }

    private RevocationList Current()
    {
        lock (_gate)
        {
            if (memberSocket is not null && Environment.TickCount64 >= _readAgainAt)
            {
                _readAgainAt = Environment.TickCount64 + IntervalMs;
                try
                {
                    _list = RevocationList.Read(RevocationList.PathBeside(memberSocket));
                    _problem = null;
                }
                catch (IOException e)
                {
                    if (e.Message != _problem)
                    {
                        _problem = e.Message;
                        GrpcLog.FilesUnusable(logger, _problem);
                    }
                }
            }

            return _list;
        }
    }
}
