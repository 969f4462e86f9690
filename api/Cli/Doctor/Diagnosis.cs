using Cluster.Api.Cli.Doctor.Checks;

namespace Cluster.Api.Cli.Doctor;

/// <summary>All checks, in the order in which they are told.</summary>
internal static class Diagnosis
{
    private static readonly Check[] All =
    [
        new("cluster", StateCheck.Fine, false, StateCheck.Run),
        new("votes", VotesCheck.Fine, false, VotesCheck.Run),
        new("lease", _ => "every node has quorum and a lease, and renews it in time", true, LeaseCheck.Run),
        new("links", _ => "the leader and the other nodes reach each other", true, LinksCheck.Run),
        new("clock", _ => "clocks run at the right rate, and nothing stood still for long", true, ClockCheck.Run),
        new("disk", _ => "there is room for the logs, and they are written in time", true, DiskCheck.Run),
        new("certificates", _ => "none expires soon", true, CertificateCheck.Run),
        new("fencing", _ => "every node could be fenced now", false, FencingCheck.Run),
        new("versions", examination => $"all run {examination.Cluster.Version}", true, VersionCheck.Run),
        new("settings", _ => SettingsCheck.Fine, true, found => SettingsCheck.Run(found.Reports.Select(each => (each.Node, each.Settings)))),
        new("set-aside", _ => "no node is in maintenance or draining", false, SetAsideCheck.Run),
        new("reach", _ => "every node that is up answered", false, ReachCheck.Run),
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
        Finding[] found = [.. check.Run(examination).OrderByDescending(each => each.Severity)];
        string bound = check.Asks && examination.Silent.Count > 0 ? $" (known of {string.Join(", ", examination.Reports.Select(report => report.Node))} only)" : "";
        return (found.Length > 0 ? found : [new Finding(Severity.Ok, $"{check.Fine(examination)}{bound}")]).Select(each => each with { Check = check.Name });
    }
}
