using Cluster.Api.Cli.Doctor.Checks;

namespace Cluster.Api.Cli.Doctor;

/// <summary>All checks, in the order in which they are told.</summary>
internal static class Diagnosis
{
    private static readonly Check[] All =
    [
        new("cluster", StateCheck.Fine, false, _ => []),
        new("votes", VotesCheck.Fine, false, found => VotesCheck.Run(found).Concat(ForecastCheck.Run(found))) { NeedsQuorum = true },
        new("lease", _ => "every node has quorum and a lease, and renews it in time", true, LeaseCheck.Run),
        new("tolerance", ToleranceCheck.Fine, false, ToleranceCheck.Run) { NeedsQuorum = true },
        new("links", LinksCheck.Fine, true, found => LinksCheck.Run(found).Concat(MountsCheck.Run(found))) { NeedsQuorum = true },
        new("clock", _ => "clocks run at the right rate, and no daemon was paused for long", true, _ => []),
        new("disk", _ => "there is room for the logs, and they are written in time", true, _ => []),
        new("certificates", _ => "none expires soon", true, _ => []),
        new("fencing", _ => "every node could be fenced now", false, FencingCheck.Run) { NeedsQuorum = true },
        new("versions", examination => $"all run {examination.Cluster.Version}", true, VersionCheck.Run),
        new("settings", _ => SettingsCheck.Fine, true, found => SettingsCheck
            .Run(found.Reports.Select(each => (each.Node, each.Settings)))
            .Concat(SettingsCheck.Recommend(found.Reports[0].Settings))),
        new("set-aside", _ => "no node is in maintenance or draining", false, SetAsideCheck.Run) { NeedsQuorum = true },
        new("reach", _ => "every node that is up answered", false, ReachCheck.Run) { NeedsQuorum = true },
    ];

    public static DoctorDocument Of(Examination examination)
    {
        Finding[] findings = [.. All.SelectMany(check => Run(check, examination))];
        return new DoctorDocument(
            examination.Cluster.Cluster,
            !Array.Exists(findings, each => each.Severity >= Severity.Warning),
            [.. examination.Reports.Select(report => report.Node)],
            findings);
    }

    private static IEnumerable<Finding> Run(Check check, Examination examination)
    {
        Finding[] found = [.. Judgements.For(check.Name, examination).Concat(check.Run(examination)).OrderByDescending(each => each.Severity)];
        bool isStale = examination.Cluster.Quorum is { Stale: true } or { Quorate: false } or { Stall.CommitsStopped: true };
        string bound = check.Asks && (isStale || examination.Silent.Count > 0) ? $" (checked on {string.Join(", ", examination.Reports.Select(report => report.Node))} only)" : "";
        Finding nothing = isStale && check.NeedsQuorum
            ? new Finding(Severity.Notice, $"unknown: the state of {examination.Cluster.AnsweredBy} may be outdated")
            : new Finding(Severity.Ok, $"{check.Fine(examination)}{bound}");
        return (found.Length > 0 ? found : [nothing]).Select(each => each with { Check = check.Name });
    }
}
