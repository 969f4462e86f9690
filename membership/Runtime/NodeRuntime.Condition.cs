using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Metrics;

namespace Cluster.Runtime;

/// <content>What a status needs beyond the replicated state.</content>
public sealed partial class NodeRuntime
{
    private readonly ClockRate _clockRate = new();
    private readonly RecentSyncs _syncs = new(TimeProvider.System);

    /// <summary>What only this node knows of its own fitness. Waits for neither the loop nor the disk.</summary>
    public NodeCondition Condition => new()
    {
        JoinRefusal = _effects.JoinRefusal,
        LoopbackListener = _links.LoopbackListener,
        ClockRate = _clockRate.Measure(),
        SyncDuration = _syncs.Median,
        LogTrouble = _log.Trouble?.Message,
        IsDiskFull = _metrics.IsDiskFull,
        HasLostLockd = HasLostLockd(),
        ReachedShares = _members.Shares.Findings(),
        KeptLocks = _members.LateHolders.Current(),
        RefusedLockManagers = _admission.Refusals,
        NarrowPaths = [.. (_survey?.Failing ?? []).Select(port => (port.Node.Value, port.Endpoint))],
        CertificateNotAfter = PeerCertificateNotAfter,
    };

    /// <summary>The full path of the data folder.</summary>
    public string FullDataPath => Path.GetFullPath(_options.DataDirectory);

    /// <summary>Answers the daemons' questions on a topic, which is one word, from now on. Runs on the thread pool.</summary>
    public void AnswerDaemons(string topic, Func<string, CancellationToken, Task<string>> answer) =>
        _inspector.Topics[topic] = answer;

    /// <summary>Asks a node's daemon. Messages may be lost, so the token must end the wait.</summary>
    /// <exception cref="Inspection.InspectionException">It can't be reached, or does not know the topic.</exception>
    public Task<string> AskDaemonAsync(NodeId node, string topic, string question, CancellationToken cancellation) =>
        _inspector.AskAsync(node, MemberId.None, $"{topic} {question}", cancellation);

    /// <summary>What shows trouble early. It asks the file system of the data folder, which may block.</summary>
    public MachineReadings ReadMachine() => _metrics.ReadMachine(this) with
    {
        Names = _links.Names.Status,
        UnlockedDaemons = UnlockedDaemons.Among([Environment.ProcessId, .. _members.ProcessIds]),
    };
}
