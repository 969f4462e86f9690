using System.Security.Cryptography;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Planning.Input;
using Cluster.Fencing.Http;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary>The log of a loop that retries. It leaves out the lines that the previous round had too.</summary>
internal sealed class RoundLog(TextWriter output)
{
    private HashSet<string> _previous = [];
    private HashSet<string> _current = [];

    /// <summary>Whether an error's message is all that an operator needs.</summary>
    public static bool IsOrdinary(Exception error) => error
        is HttpFailure or CliException or CertificateException or ConfigurationException
        or IOException or UnauthorizedAccessException or JsonException or CryptographicException;

    public void NextRound() => (_previous, _current) = (_current, []);

    public void Write(string line)
    {
        if (_current.Add(line) && !_previous.Contains(line))
        {
            output.WriteLine($"{DateTime.UtcNow:s}Z {line}");
        }
    }

    /// <summary>Runs an action. An ordinary failure is logged, and gives false.</summary>
    public async Task<bool> TryAsync(Func<Task<bool>> action)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (Exception error) when (IsOrdinary(error))
        {
            Write(error.Message);
            return false;
        }
    }
}
