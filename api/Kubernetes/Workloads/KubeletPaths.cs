using Cluster.Consensus;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Finds the kubelets that this daemon can't connect to although their members are heard.</summary>
internal sealed class KubeletPaths(TimeProvider time)
{
    /// <summary>A machine that has just failed is silent before its second test.</summary>
    private const int MinFailures = 3;

    private static readonly TimeSpan s_afterFailure = TimeSpan.FromSeconds(10);

    /// <summary>A kubelet logs each connection.</summary>
    private static readonly TimeSpan s_afterSuccess = TimeSpan.FromHours(1);

    private readonly Dictionary<NodeId, (long At, int Failures)> _tests = [];

    public bool IsDue(NodeId node) => !_tests.TryGetValue(node, out var last)
        || time.GetElapsedTime(last.At) >= (last.Failures > 0 ? s_afterFailure : s_afterSuccess);

    public bool IsFiltered(NodeId node) => _tests.GetValueOrDefault(node).Failures >= MinFailures;

    public void Tested(NodeId node, bool isReached) =>
        _tests[node] = (time.GetTimestamp(), isReached ? 0 : _tests.GetValueOrDefault(node).Failures + 1);
}
