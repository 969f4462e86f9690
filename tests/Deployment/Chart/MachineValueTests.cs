using System.Text.Json.Nodes;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The value <c>machines</c>.</summary>
public sealed class MachineValueTests
{
    [Theory]
    [InlineData("reused-without-machines.yaml", ",,", false, "")]
    [InlineData("named-machines.yaml", "worker-c,worker-b,worker-a", false, "worker-c worker-b worker-a")]
    [InlineData("pinned-machines.yaml", "worker-a,worker-b,1234", true, "worker-a,worker-b,1234")]
    [InlineData("kubernetes-fencing.yaml", "worker-a,worker-b,worker-c", true, "worker-a,worker-b,worker-c")]
    public async Task A_daemon_learns_where_it_runs_and_all_belong(string values, string named, bool pinned, string allowed)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        JsonNode[] pods = [.. set.Of("StatefulSet").Select(one => one.At("spec", "template")!)];
        Assert.Equal(allowed, string.Join(',', pods.Select(Allowed)));
        Assert.All(pods, pod =>
            Assert.Equal("spec.nodeName", Variable(pod, "CLUSTER_MACHINE").Text("valueFrom", "fieldRef", "fieldPath")));
        Assert.All(set.DaemonNames, daemon =>
        {
            string[] line = set.Of("ConfigMap").First().Text("data", $"{daemon}.yaml").Split('\n')[0].Split('=', 2);
            Assert.Equal("# CLUSTER_PLACEMENT", line[0]);
            JsonNode placement = JsonNode.Parse(line[1])!;
            Assert.Equal(named, string.Join(',', set.DaemonNames.Select(name => (string)placement["nodes"]![name]!)));
            Assert.Equal(pinned, (bool)placement["pinned"]!);
        });
    }

    [Fact]
    public async Task A_device_that_names_a_machine_serves_the_pod_on_it()
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync("pinned-machines.yaml");
        JsonNode file = ManifestSet.ParseOne(set.Of("ConfigMap").First().Text("data", "test-cluster-0-0.yaml"))!;
        Assert.Equal("test-cluster-1-0", file.Items("fencing", "devices").Single().Items("targets").Single().ToString());
    }

    /// <summary>A pod of the former release that restarts during the upgrade reads the new file.</summary>
    [Fact]
    public async Task Naming_the_machines_changes_only_a_comment_in_the_files_of_the_daemons()
    {
        Assert.Equal(await FilesAsync("defaults.yaml"), await FilesAsync("named-machines.yaml"));

        static async Task<string[]> FilesAsync(string values) =>
        [
            .. (await ChartRenderer.ManifestsAsync(values)).Of("ConfigMap").First().At("data")!.AsObject()
                .SelectMany(file => ((string)file.Value!).Split('\n').Prepend(file.Key))
                .Where(line => !line.StartsWith('#')),
        ];
    }

    [Theory]
    [InlineData("reused-without-machines.yaml", null)]
    [InlineData("named-machines.yaml", null)]
    [InlineData("pinned-machines.yaml", "Leave machines.pinned")]
    public async Task An_installed_release_can_name_its_machines_but_not_be_pinned(string values, string? refusal)
    {
        string ready = (await ChartRenderer.ManifestsAsync("defaults.yaml")).Text
            .Replace("\nkind: StatefulSet\n", "\nkind: StatefulSet\nstatus: { readyReplicas: 3 }\n", StringComparison.Ordinal);
        ProcessResult result = await ChartRenderer.UpgradeAsync(values, ManifestSet.Parse(ready));
        Assert.Equal(refusal is null ? 0 : 1, result.ExitCode);
        Assert.Contains(refusal ?? "", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("reused-without-machines.yaml", "WARNING: machines.nodes is not set")]
    [InlineData("named-machines.yaml", "The pods are not pinned")]
    [InlineData("misspelt-machines.yaml", "WARNING: the target wroker-b of the device bmc-b is neither a pod nor")]
    [InlineData("misspelt-machines.yaml", "WARNING: machines.identities lists worker-d, which is no pod's machine")]
    public async Task The_notes_name_what_to_set(string values, string note) =>
        Assert.Contains(note, await ChartRenderer.NotesAsync(values), StringComparison.Ordinal);

    [Fact]
    public async Task The_notes_have_no_warning_when_all_names_match() =>
        Assert.DoesNotContain("WARNING", await ChartRenderer.NotesAsync("pinned-machines.yaml"), StringComparison.Ordinal);

    private static JsonNode Variable(JsonNode pod, string name) =>
        pod.Containers()[0].Items("env").Single(one => one.Text("name") == name);

    private static string Allowed(JsonNode pod) => string.Join(' ', pod
        .Items("spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
        .Select(term => term.Items("matchFields").Single().Items("values").Single().ToString()));
}
