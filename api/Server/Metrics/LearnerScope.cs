using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// The series that a learner of a large cluster exports. Their number does not grow with the cluster, so the total is linear.
/// It goes by labels, and therefore also covers a metric that is added later.
/// </summary>
internal sealed class LearnerScope
{
    private readonly string _self;
    private readonly HashSet<string> _voters;
    private readonly HashSet<string> _groups;
    private readonly Dictionary<string, int> _counts = [];

    private LearnerScope(ClusterDocument view)
    {
        _self = view.AnsweredBy;
        _voters = [.. view.Quorum.Voters, .. view.Quorum.Outgoing];
        _groups = [.. ClusterIndex.Of(view).GroupsOn(_self).Select(group => group.Name)];
    }

    /// <returns>Null if the node exports everything: it votes, or the cluster is small.</returns>
    public static LearnerScope? Of(ClusterDocument view) =>
        view.IsLarge() && !view.Quorum.Voters.Concat(view.Quorum.Outgoing).Contains(view.AnsweredBy) ? new(view) : null;

    public void BeginScrape() => _counts.Clear();

    public bool Takes(string instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        // Only the prober knows its result. The cluster's paths have few probers each; a file may list any number of paths.
        if (instrument.StartsWith("cluster.fence.path.", StringComparison.Ordinal))
        {
            // Healthy paths must not crowd out the one that raises an alert.
            bool isFault = (instrument, value) is ("cluster.fence.path.sound", 0) or ("cluster.fence.path.wrong", 1);
            return Find(labels, "source") == "cluster" || HasRoom(isFault ? $"{instrument} faults" : instrument);
        }

        if (instrument == "cluster.fence.device.trouble")
        {
            return value != 0 && HasRoom(instrument);
        }

        // The voters report the rest, but a link to one of them may fail for this node alone.
        if (Find(labels, "subject") is { } subject)
        {
            return subject == _self || subject == "quorum" || _voters.Contains(subject);
        }

        return (Find(labels, "node") is not { } node || node == _self)
            && (Find(labels, "peer") is not { } peer || _voters.Contains(peer))
            && (Find(labels, "group") is not { } group || _groups.Contains(group));
    }

    private bool HasRoom(string instrument) =>
        (_counts[instrument] = _counts.GetValueOrDefault(instrument) + 1) <= LargeCluster.MaxSmall;

    private static string? Find(ReadOnlySpan<KeyValuePair<string, object?>> labels, string name)
    {
        foreach ((string key, object? value) in labels)
        {
            if (key == name)
            {
                return value as string;
            }
        }

        return null;
    }
}
