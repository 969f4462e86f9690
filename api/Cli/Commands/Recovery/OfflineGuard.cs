using Cluster.Api.Cli.Http;
using Cluster.Recovery;
using Cluster.Storage;

namespace Cluster.Api.Cli.Commands.Recovery;

/// <summary>Failures of files and disks in the words and codes of this program.</summary>
internal static class OfflineGuard
{
    /// <exception cref="CliException">It failed.</exception>
    public static async Task<int> RunAsync(Func<Task<int>> action)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (RecoveryException error)
        {
            throw new CliException(ExitCode.Refused, $"{char.ToUpperInvariant(error.Message[0])}{error.Message[1..]}.");
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new CliException(ExitCode.Usage, $"{char.ToUpperInvariant(error.Message[0])}{error.Message[1..].TrimEnd('.')}.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or SnapshotNotSavedException or LogFailedException)
        {
            throw new CliException(ExitCode.Refused, $"The command failed: {error.Message}");
        }
    }

    /// <summary>What was typed after --yes must be the cluster's name: scripts that are run at the wrong place end here.</summary>
    /// <returns>Whether it was given.</returns>
    /// <exception cref="CliException">It is another name.</exception>
    public static bool IsConfirmed(string? yes, string cluster) => yes is null || yes == cluster
        ? yes is not null
        : throw new CliException(ExitCode.Usage, $"This is cluster {cluster}, not {yes}: nothing was done.");
}
