using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Microsoft.Extensions.Logging;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>What the releaser and the survey share: one connection to Kubernetes, and the way to the ledger.</summary>
internal sealed partial class WorkloadContext(KubernetesConfiguration configuration, NodeRuntime runtime, ILogger log)
    : IDisposable
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    private readonly KubeConnection _connection = new(configuration.Access);
    private volatile string[] _nodeNames = [];

    public KubernetesConfiguration Configuration => configuration;

    public NodeRuntime Runtime => runtime;

    public ILogger Log => log;

    public ApiContact Contact { get; } = new(TimeProvider.System);

    public EarlierBoots Boots { get; } = new();

    public KubeApi Begin(CancellationToken cancellation) => _connection.Begin(s_deadline, cancellation).WithLimitPerCall();

    public async Task<IReadOnlyList<KubeNode>> ListNodesAsync(KubeApi api)
    {
        IReadOnlyList<KubeNode> nodes = await KubeNode.ListAsync(api).ConfigureAwait(false);
        _nodeNames = [.. nodes.Select(node => node.Name)];
        return nodes;
    }

    /// <summary>A member's Node. One whose name is too long for a member is found in the last list.</summary>
    public string NodeOf(string member)
    {
        string name = configuration.NodeOf(member);
        return Array.Find(_nodeNames, node => MemberNames.Of(node) == name) ?? name;
    }

    /// <summary>The same, with a new list if the last one lacks it.</summary>
    public async Task<string> FindNodeAsync(KubeApi api, string member)
    {
        if (!_nodeNames.Contains(NodeOf(member)))
        {
            await ListNodesAsync(api).ConfigureAwait(false);
        }

        return NodeOf(member);
    }

    /// <returns>Whether the step was recorded.</returns>
    public async Task<bool> ReportAsync(
        ulong operation, string member, ReleaseStepKind step, string detail, CancellationToken cancellation)
    {
        string word = Advice.Word(step);
        LogStep(log, member, word, detail);
        Command command = new() { ReleaseReport = new() { Operation = operation, Step = step, Detail = detail } };
        return await SubmitAsync(command, cancellation).ConfigureAwait(false) is { Accepted: true };
    }

    /// <returns>Null if the outcome is not known.</returns>
    public async Task<CommandOutcome?> SubmitAsync(Command command, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(s_deadline);
        command.RequiredLevel = FeatureLevels.Tolerance;
        try
        {
            return await runtime.SubmitAsync(command, limit.Token, unwanted: limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            return null;
        }
    }

    /// <summary>Repeats a round until the daemon stops. No answer of Kubernetes, however odd, may end that.</summary>
    public async Task RepeatAsync(Func<CancellationToken, Task> round, CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                await round(cancellation).ConfigureAwait(false);
            }
            catch (Exception error) when (error is RuntimeStoppedException || cancellation.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                LogFault(log, error);
                await Task.Delay(s_deadline, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public void Dispose() => _connection.Dispose();

    [LoggerMessage(6100, LogLevel.Information, "Kubernetes, node {Node}: {Step}: {Detail}")]
    private static partial void LogStep(ILogger log, string node, string step, string detail);

    [LoggerMessage(6101, LogLevel.Error, "Work on Kubernetes failed with an internal error and will be retried")]
    private static partial void LogFault(ILogger log, Exception error);
}
