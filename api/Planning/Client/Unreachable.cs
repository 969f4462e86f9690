using System.Net.Sockets;

namespace Cluster.Api.Cli.Http;

/// <summary>Says why no daemon answers and what to do. What the framework says of Unix sockets leads nowhere.</summary>
internal static class Unreachable
{
    public static CliException Because(Endpoint endpoint, HttpRequestException error) =>
        new(ExitCode.Unreachable, $"The daemon at {endpoint.Text} can't be reached: {Why(endpoint, error)}, or set another address with --endpoint or {Endpoint.Variable}.");

    private static string Why(Endpoint endpoint, HttpRequestException error)
    {
        if (endpoint.SocketPath is { } path)
        {
            if (error.InnerException is SocketException { SocketErrorCode: SocketError.AccessDenied })
            {
                return "this user may not open the socket. Use sudo, or become a member of the group that owns it (with the package: cluster)";
            }

            // Only now: whoever may not look into the folder sees no file either.
            if (!File.Exists(path))
            {
                return "there is no such socket. Check that clusterd is running";
            }
        }

        string why = (error.InnerException?.Message ?? error.Message).TrimEnd('.');
        return error.HttpRequestError == HttpRequestError.SecureConnectionError
            ? $"{why}. Pass the cluster's ca.crt with --cacert, check that the daemon's certificate is valid for this address"
            : $"{why}. Check that clusterd is running";
    }
}
