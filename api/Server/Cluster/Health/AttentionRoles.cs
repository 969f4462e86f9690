using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>
/// Sorts the items of a status into causes, their effects and planned work, so that a cause is listed first and one fault is
/// one notification. An item that no rule explains is a cause, so a new kind raises an alert without a change here. Pure.
/// </summary>
internal sealed class AttentionRoles
{
    public const string Cause = "cause";
    public const string Effect = "effect";
    public const string Planned = "planned";

    private readonly ClusterDocument _view;
    private readonly HashSet<string> _missing;
    private readonly HashSet<string> _blocking;
    private readonly bool _isHalted;
    private readonly bool _isAlone;
    private readonly bool _hasLeaver;

    public AttentionRoles(ClusterDocument view)
    {
        _view = view;
        _missing = [.. view.Attention.Where(IsMissingNode).Select(item => item.Subject)];
        _blocking = [.. view.Attention.Where(Blocks).Select(item => item.Subject)];
        _isHalted = view.Attention.Any(Halts);
        _isAlone = view.Nodes.Count(node => node.State == NodeState.Up) == 1;
        _hasLeaver = view.Nodes.Any(node => node is { State: NodeState.Left, Voting: true });
    }

    public string Of(AttentionDocument item) => IsPlanned(item) ? Planned : IsEffect(item) ? Effect : Cause;

    private static bool Halts(AttentionDocument item) => item.Cause is AttentionCauses.NoQuorum or AttentionCauses.Bootstrap
        or AttentionCauses.WaitForAll or AttentionCauses.NotJoined or AttentionCauses.JoinRefused
        or AttentionCauses.CommitsStopped;

    private static bool IsMissingNode(AttentionDocument item) => item.Cause is AttentionCauses.NodeDown
        or AttentionCauses.NodeSuspect or AttentionCauses.NodeFenced or AttentionCauses.NeverJoined
        or AttentionCauses.FencingFailed or AttentionCauses.FencingHeld;

    private static bool IsSilence(AttentionDocument item) => item.Cause is AttentionCauses.ConnectionRefused
        or AttentionCauses.LinkDown or AttentionCauses.NotHeard or AttentionCauses.NameNotResolved or AttentionCauses.LogStalled;

    // Only a serious item explains a wait, so that no outage is reported as a mere warning.
    private bool Blocks(AttentionDocument item) => item.Severity == AttentionSeverity.Serious
        && (IsMissingNode(item)
            || item.Cause is AttentionCauses.CutOff or AttentionCauses.ServiceFailed or AttentionCauses.ServiceBlocked
            || Service(item) is { State: ServiceState.AwaitsFencing });

    private bool IsPlanned(AttentionDocument item) => item.Severity == AttentionSeverity.Warning && item.Cause switch
    {
        AttentionCauses.VoterLeft or AttentionCauses.Restarting or AttentionCauses.ServiceUnmanaged
            or AttentionCauses.NoFailover => true,
        _ when LacksProber(item) => _hasLeaver,
        _ => (IsMissingNode(item) || IsSilence(item))
            && ClusterIndex.Of(_view).Node(item.Subject) is { Maintenance: true } or { State: NodeState.Left },
    };

    private bool IsEffect(AttentionDocument item) => item.Cause switch
    {
        _ when item.Stale => _isHalted,
        _ when IsSilence(item) => _isHalted || _missing.Contains(item.Subject),
        _ when LacksProber(item) => _isHalted || _missing.Count > 0,
        AttentionCauses.NodeSuspect or AttentionCauses.VoterChangeBlocked => _isHalted,
        AttentionCauses.GroupWaiting => _isHalted || NamesBlocker(item),
        AttentionCauses.ServiceWaiting => _isHalted || NamesBlocker(item) || HasBlockedHolder(item),
        AttentionCauses.ServiceUnsupervised => HasBlockedHolder(item),
        _ => false,
    };

    private bool LacksProber(AttentionDocument item) =>
        _isAlone && item.Cause is AttentionCauses.FenceNotProbed or AttentionCauses.FenceNotReady;

    // The detail of a wait names the nodes and services that it waits for.
    private bool NamesBlocker(AttentionDocument item) => (item.Detail ?? "").Split(' ')
        .Select(word => word.Trim(',', ';', ':', '(', ')', '\''))
        .Any(word => word != item.Subject && _blocking.Contains(word));

    private bool HasBlockedHolder(AttentionDocument item) => Service(item)?.Node is { } node && _blocking.Contains(node);

    private ServiceDocument? Service(AttentionDocument item) =>
        _view.Services?.FirstOrDefault(service => service.Name == item.Subject);
}
