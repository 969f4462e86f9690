using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Says what must still be reported of this node's paths: what it found, compared with what the replicated state holds of it in this life. A comparison and no memory of what
/// was sent, so that nothing is lost with a leader, and nothing is told twice. Pure.
/// </summary>
internal static class PathReporter
{
    private const int LongestDetail = 1024;
    private const int MostPaths = 512;

    /// <summary>The report; null when there is nothing to tell.</summary>
    /// <param name="view">The replicated state.</param>
    /// <param name="findings">What this node found.</param>
    /// <param name="identities">What its machine says of itself.</param>
    /// <param name="ofFile">What it found of the devices in its file, which is reported where it follows a plan.</param>
    /// <param name="listed">
    /// New targets of devices that list them. They are reported at once and without a verdict: while a probe waits for its budget,
    /// the level would lack this device, and switching off the other supply alone would count as evidence (S9).
    /// </param>
    public static PathReport? Missing(
        FencingView view,
        IReadOnlyList<PathFinding> findings,
        IReadOnlyList<string> identities,
        IEnumerable<PathFinding>? ofFile = null,
        IEnumerable<FencePath>? listed = null)
    {
        if (!view.IsReplicated || view.Incarnation == 0)
        {
            return null;
        }

        var report = new PathReport { Node = view.SelfId, Incarnation = view.Incarnation };
        PathState[] found =
        [
            .. findings.Where(each => view.FindDevice(each.Path.Device)?.Version == each.Path.DeviceVersion)
                .Where(each => view.FindTarget(each.Path.Target) is not null).Select(each => Of(each, view, isOfFile: false)),
        ];
        IEnumerable<PathState> news = view.Plan?.News(found) ?? found.Where(state => !IsKnown(view, state));
        List<PathState> fileNews = view.FilePlan?.News([.. (ofFile ?? []).Select(each => Of(each, view, isOfFile: true))]) ?? [];
        IEnumerable<PathState> marks = (view.Plan is null ? [] : listed ?? [])
            .Select(path => new PathState { Device = path.Device, DeviceVersion = path.DeviceVersion, Target = path.Target });
        report.Paths.AddRange(marks.Concat(news).Concat(fileNews).Take(MostPaths));
        bool told = view.FindTarget(view.Self)?.Node.Identities.SequenceEqual(identities, StringComparer.Ordinal) != false;
        if (!told && identities.Count > 0)
        {
            report.Identities.AddRange(identities);
        }

        return report.Paths.Count == 0 && report.Identities.Count == 0 ? null : report;
    }

    private static bool IsKnown(FencingView view, PathState state) =>
        view.FindTarget(state.Target)!.Paths.Any(known => known.Device == state.Device
            && known.DeviceVersion == state.DeviceVersion
            && known.Reporter == view.Self
            && known.Sound == (state.Verdict == PathVerdict.PathSound)
            && known.Failure == state.Failure
            && known.IsPassive == state.IsPassive
            && known.SeenIdentity == state.SeenIdentity);

    // The detail is told with a change, but is none: how long something took must not make the log grow.
    private static PathState Of(PathFinding finding, FencingView view, bool isOfFile) => new()
    {
        IsOfFile = isOfFile,
        IsPassive = finding.Probe.IsPassive && view.HasEarnedEvidence,
        Device = finding.Path.Device,
        DeviceVersion = finding.Path.DeviceVersion,
        Target = finding.Path.Target,
        Verdict = finding.IsSound ? PathVerdict.PathSound : PathVerdict.PathBroken,
        Failure = finding.IsSound ? "" : FenceDriver.Word(finding.Probe.Failure),
        Detail = finding.IsSound ? "" : Cut(finding.Probe.Detail),
        SeenIdentity = Cut(finding.Probe.SeenIdentity),
    };

    private static string Cut(string text)
    {
        string plain = new([.. text.Select(letter => char.IsControl(letter) || char.IsSurrogate(letter) ? ' ' : letter)]);
        return plain.Length <= LongestDetail ? plain : plain[..LongestDetail];
    }
}
