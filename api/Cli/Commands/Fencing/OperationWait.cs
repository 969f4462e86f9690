using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary>Follows one fence operation to its end, and tells each step of it once.</summary>
/// <param name="api">The daemon that is asked.</param>
/// <param name="progress">Where the steps are told.</param>
internal sealed class OperationWait(ApiClient api, TextWriter progress)
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    private readonly HashSet<string> _told = new(StringComparer.Ordinal);

    /// <summary>Whether the wait may end although the operation is still open.</summary>
    public Func<FenceOperationDocument, bool> IsEnough { get; init; } = _ => false;

    /// <summary>Whether the goal is reached if the operation is still open when the time is over.</summary>
    public Func<FenceOperationDocument, bool> IsEnoughAtTimeout { get; init; } = _ => false;

    /// <summary>Returns the operation when it is over, and its text as it came.</summary>
    /// <exception cref="CliException">It is not over in time, or the daemon has not answered since some moment.</exception>
    public async Task<(FenceOperationDocument Operation, string Text)> EndAsync(FenceOperationDocument operation, string text, TimeSpan timeout, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        string name = $"Fence operation {operation.Id} for {operation.Node}";
        bool isReached = true;
        try
        {
            while (operation.Phase != FenceOperationPhase.Closed && !IsEnough(operation))
            {
                await TellAsync($"{name} is open.").ConfigureAwait(false);
                await Task.Delay(s_poll, limit.Token).ConfigureAwait(false);
                try
                {
                    (operation, text) = await api.GetAsync(operation.Url, ApiJson.Default.FenceOperationDocument, limit.Token).ConfigureAwait(false);
                    isReached = true;
                }
                catch (CliException error) when (error.Code == ExitCode.Unreachable)
                {
                    // It may be the very node that is switched off and on. The operation does not depend on it.
                    isReached = false;
                    await TellAsync($"{api.Endpoint.Text} does not answer; trying again. Follow the operation on any other node: clusterctl fence history {operation.Node}").ConfigureAwait(false);
                }

                foreach (string step in Steps(operation).Concat(operation.Release?.Select(Describe) ?? []))
                {
                    await TellAsync(step).ConfigureAwait(false);
                }
            }

            return (operation, text);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested && IsEnoughAtTimeout(operation))
        {
            return (operation, text);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw isReached
                ? new CliException(ExitCode.Refused, $"{name} has not finished after {timeout.TotalSeconds:0} s and is still running. 'clusterctl status' shows the cause and the remedy.") { Document = text }
                : new CliException(ExitCode.Unreachable, $"{name} was opened, but {api.Endpoint.Text} did not report its outcome. Check on another node: clusterctl fence history {operation.Node}");
        }
    }

    private static IEnumerable<string> Steps(FenceOperationDocument operation) => operation.Held is { } held
        ? [.. operation.Attempts.Select(Words.Attempt), Words.Safe($"held back ({Words.Of(held.Cause)}): {held.Detail}")]
        : operation.Attempts.Select(Words.Attempt);

    private static string Describe(ReleaseStepDocument step) =>
        Words.Safe($"release of its pods: {step.Step}{(step.Detail.Length > 0 ? $" ({step.Detail})" : "")}");

    private Task TellAsync(string line) => _told.Add(line) ? progress.WriteLineAsync(line) : Task.CompletedTask;
}
