using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Planning.Input;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>What the commands that set up a cluster share in reporting.</summary>
internal static class SetupOutput
{
    /// <summary>Turns the failures of files and certificates into messages and exit codes.</summary>
    /// <exception cref="CliException">The action failed.</exception>
    public static async Task<int> GuardAsync(Func<Task<int>> action)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (ConfigurationException error)
        {
            throw new CliException(ExitCode.Usage, error.Message);
        }
        catch (UnauthorizedAccessException error)
        {
            throw new CliException(ExitCode.Refused, $"{error.Message} Run the command as root, or choose another folder.");
        }
        catch (Exception error) when (error is IOException or CertificateException)
        {
            throw new CliException(ExitCode.Refused, error.Message);
        }
    }

    public static JsonArray Json(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode?)JsonValue.Create(text))]);
}
