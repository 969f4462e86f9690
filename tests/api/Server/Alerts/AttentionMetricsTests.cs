using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Alerts;

/// <summary>From the status to the series that the alerts read.</summary>
public sealed class AttentionMetricsTests
{
    private static readonly string[] s_planned =
        [AttentionCauses.VoterLeft, AttentionCauses.Restarting, AttentionCauses.ServiceUnmanaged, AttentionCauses.NoFailover];

    [Fact]
    public async Task Every_cause_has_a_series_that_a_rule_selects()
    {
        ClusterDocument healthy = await BadStates.Healthy().ReadAsync(default);
        string rules = await File.ReadAllTextAsync(MetricsPage.InRepository("helm/cluster/files/alerts.yaml"));
        Assert.Empty(AttentionMetrics.Items(healthy));
        foreach (string cause in AttentionCauses.All.Append("of-a-later-release"))
        {
            foreach (AttentionSeverity severity in Enum.GetValues<AttentionSeverity>())
            {
                ClusterDocument view = healthy with { Attention = [AttentionDocument.Of(severity, cause, "n3", "", null, "")] };
                Dictionary<string, object?> labels = new(Assert.Single(AttentionMetrics.Items(view)).Tags.ToArray());
                bool isPlanned = severity == AttentionSeverity.Warning && s_planned.Contains(cause);
                Assert.Equal($"{cause} {(isPlanned ? "planned" : "cause")}", $"{labels["cause"]} {labels["kind"]}");
                string level = isPlanned ? "" : $",level=\"{labels["level"]}\"";
                string selector = $"kind=\"{labels["kind"]}\"{level}";
                Assert.Contains("(cluster_attention{" + selector + "})", rules, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData(AttentionCauses.Bootstrap)]
    [InlineData(AttentionCauses.NotJoined)]
    [InlineData(AttentionCauses.JoinRefused)]
    public async Task A_node_that_can_t_join_is_the_subject_of_its_series(string cause)
    {
        ClusterDocument healthy = await BadStates.Healthy().ReadAsync(default);
        ClusterDocument view =
            healthy with { Attention = [AttentionDocument.Of(AttentionSeverity.Serious, cause, "quorum", "", null, "")] };
        Dictionary<string, object?> labels = new(Assert.Single(AttentionMetrics.Items(view)).Tags.ToArray());

        Assert.Equal(view.AnsweredBy, $"{labels["subject"]}");
    }

    [Fact]
    public async Task Every_bad_state_has_a_cause_unless_it_is_planned()
    {
        foreach (string state in BadStates.All.Keys)
        {
            string[] causes = Causes(await BadStates.Make(state).ReadAsync(default));
            Assert.Equal((state, state is "voter left" or "suspect in maintenance"), (state, causes.Length == 0));
        }
    }

    [Theory]
    [InlineData("two of three dead", "quorum no-quorum")]
    [InlineData("fencing fails", "n3 fencing-failed")]
    public async Task One_fault_is_one_cause_and_internal_groups_do_not_show(string state, string cause)
    {
        FakeCluster cluster = BadStates.Make(state);
        cluster.Groups.Add(LargeClusters.Group("files", [cluster.Nodes[0]], [cluster.Nodes[2]]));
        cluster.Groups.Add(LargeClusters.Group("services:supervisors", [cluster.Nodes[0]], [cluster.Nodes[2]]));
        ClusterDocument view = await cluster.ReadAsync(default);

        Assert.Equal(cause, Assert.Single(Causes(view)));
        Assert.Contains(view.Attention, item => item.Subject == "files");
        Assert.DoesNotContain(view.Attention, item => item.Subject == "services:supervisors");
    }

    [Fact]
    public async Task A_service_with_a_fault_of_its_own_is_a_second_cause_and_comes_first()
    {
        FakeCluster cluster = BadStates.Healthy();
        cluster.RunWebService();
        cluster.ReportWebService("n1", ServicePhase.Blocked, "the stop failed");
        BadStates.All["fencing fails"].Arrange(cluster);

        Assert.Equal("web service-blocked, n3 fencing-failed", string.Join(", ", Causes(await cluster.ReadAsync(default))));
    }

    [Theory]
    [InlineData("cluster", Evidence.ObservedOff, NodeState.Up, 1, true)]
    [InlineData("cluster", Evidence.SelfFenced, NodeState.Up, 1, true)]
    [InlineData("cluster", Evidence.ObservedOff, NodeState.Up, 16, false)]
    [InlineData("cluster", Evidence.ObservedOff, NodeState.Fenced, 16, true)]
    [InlineData("cluster", Evidence.None, NodeState.Down, 1, false)]
    [InlineData("cluster", Evidence.ConfirmedByHuman, NodeState.Fenced, 1, false)]
    [InlineData("ada", Evidence.ObservedOff, NodeState.Fenced, 1, false)]
    public async Task An_automatic_fence_shows_for_a_while_and_until_the_node_is_back(
        string requester, Evidence evidence, NodeState state, int minutes, bool shows)
    {
        FakeCluster cluster = BadStates.Healthy();
        cluster.Nodes[2] = cluster.Nodes[2] with { State = state };
        FenceOperationDocument fence = cluster.AddOperation("n3", FenceOperationPhase.Closed) with
        {
            Requester = requester,
            Evidence = evidence,
            ClosedAt = DateTime.UnixEpoch,
        };
        ClusterDocument view = await cluster.ReadAsync(default);

        Assert.Equal(shows, AttentionMetrics.Fences(view, [fence], DateTime.UnixEpoch.AddMinutes(minutes)).Any());
    }

    private static string[] Causes(ClusterDocument view)
    {
        var roles = new AttentionRoles(view);
        IEnumerable<AttentionDocument> causes = view.Attention.Where(item => roles.Of(item) == AttentionRoles.Cause);
        return [.. causes.Select(item => $"{item.Subject} {item.Cause}")];
    }
}
