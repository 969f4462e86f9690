using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Nodes that somebody set aside and may have forgotten.</summary>
internal static class SetAsideCheck
{
    /// <summary>Work on a machine takes a day at most; who is set aside for longer was forgotten.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromDays(1);

    public static IEnumerable<Finding> Run(Examination examination)
    {
        foreach (NodeDocument node in examination.Cluster.Nodes.Where(node => node.Maintenance || node.Draining))
        {
            bool isKnown = examination.SetAsideSince.TryGetValue(node.Name, out DateTime since);
            string when = isKnown ? since.ToString("' since 'yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture) : " (start unknown)";
            Severity severity = isKnown && examination.Now - since > Long ? Severity.Warning : Severity.Notice;
            if (node.Maintenance)
            {
                yield return new Finding(
                    severity,
                    $"{node.Name} is in maintenance{when}: if it fails, the cluster does not power it off automatically",
                    $"when the work is done: clusterctl maintenance {node.Name} --end");
            }

            if (node.Draining)
            {
                yield return new Finding(severity, $"{node.Name} is draining{when}: no lock manager may join there", $"when the work is done: clusterctl drain {node.Name} --end");
            }
        }
    }
}
