using Cluster.Fencing.Http;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A connection to an API server that stays open while it is used at least once a minute. It is thread-safe.</summary>
/// <param name="access">The server and the credentials.</param>
public sealed class KubeConnection(KubeAccess access) : IDisposable
{
    // By the CA file's text. Calls may still be under way on the one from before a renewal.
    private readonly Dictionary<string, TrustedServer> _servers = new(StringComparer.Ordinal);

    /// <summary>Begins a series of calls, with the token and the CA as their files have them now.</summary>
    /// <param name="deadline">How long all calls together may take.</param>
    /// <param name="cancellation">Ends them.</param>
    /// <exception cref="HttpFailure">One of the files can't be used.</exception>
    public KubeApi Begin(TimeSpan deadline, CancellationToken cancellation)
    {
        var token = Read(access.TokenFile, FileLimit.Secret, "tokenFile").Trim();
        if (token.Length == 0 || token.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            throw new HttpFailure(
                FenceFailure.Configuration, mayPass: false, $"{access.TokenFile} holds no token. Check 'tokenFile'.");
        }

        var authorities = Read(access.CaFile, FileLimit.Certificate, "caFile");
        lock (_servers)
        {
            if (!_servers.TryGetValue(authorities, out var server))
            {
                var name = $"The API server {access.Server.Authority}";
                var trust = new ServerTrust([], access.CaFile);
                _servers[authorities] = server = new TrustedServer(access.Server, name, trust, KubeApi.LongestAnswer, deadline);
            }

            return new KubeApi(server, token, deadline, cancellation);
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        lock (_servers)
        {
            foreach (var server in _servers.Values)
            {
                server.Dispose();
            }
        }
    }

    private static string Read(string path, FileLimit limit, string key)
    {
        try
        {
            return BoundedFile.ReadText(path, limit);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HttpFailure(
                FenceFailure.Configuration, mayPass: false, $"{path} cannot be read: {error.Message} Check '{key}'.");
        }
    }
}
