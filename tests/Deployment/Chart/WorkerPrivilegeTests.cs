using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;

namespace Cluster.Chart.Tests;

/// <summary>What mode workers may do, against what the manual lists.</summary>
public sealed class WorkerPrivilegeTests
{
    [Theory]
    [InlineData("defaults.yaml")]
    [InlineData("everything.yaml")]
    public async Task The_page_lists_exactly_the_rights_that_are_bound(string values)
    {
        IEnumerable<string> listed =
            from row in Table("account")
            from resource in row[2].Split(", ")
            from verb in row[4].Split(", ")
            select $"{row[0]} {row[1]} {resource} {row[3]} {verb}";

        Assert.Equal(listed.Order(), Rights(await WorkerChart.RenderAsync(values)).Order());
    }

    [Fact]
    public async Task The_page_lists_exactly_the_privileges_of_the_pods()
    {
        ManifestSet set = await WorkerChart.RenderAsync("everything.yaml");
        JsonNode[] pods = [set.PodOf("DaemonSet"), set.PodOf("Deployment"), .. set.Of("Pod")];

        Assert.Equal(
            Table("privilege").SelectMany(row => row[0].Split(", ")).Order(),
            pods.SelectMany(Privileges).Where(name => name.Length > 0).Distinct().Order());
        Assert.All(pods.SelectMany(pod => pod.Containers()).Select(one => one.At("securityContext")), context =>
        {
            Assert.Equal(("false", "true"), (context.Text("allowPrivilegeEscalation"), context.Text("readOnlyRootFilesystem")));
            Assert.Equal("RuntimeDefault", context.Text("seccompProfile", "type"));
            Assert.Equal(["ALL"], context.Texts("capabilities", "drop"));
        });
    }

    [Fact]
    public async Task No_worker_mounts_the_CA_and_lockd_mounts_only_sockets()
    {
        JsonNode pod = (await WorkerChart.RenderAsync("everything.yaml")).PodOf("DaemonSet");

        Assert.DoesNotContain("locks-cluster-ca", pod.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("false", pod.Text("spec", "automountServiceAccountToken"));
        Assert.Equal(["members", "lockd"], pod.Container("lockd").Items("volumeMounts").Select(mount => mount.Text("name")));
    }

    [Fact]
    public async Task Daemons_on_hosts_get_the_same_rights_without_those_for_enrollment()
    {
        IEnumerable<string> expected =
            from right in Rights(await WorkerChart.RenderAsync("defaults.yaml"))
            where right.Split(' ') is ["locks-cluster", not "locks", not "certificatesigningrequests", .., not "watch"]
            select right.Replace("locks-cluster", "clusterd", StringComparison.Ordinal);

        Assert.Equal(
            expected.Order(), Rights(ManifestSet.Parse(File.ReadAllText(WorkerChart.Example("host-daemons.yaml")))).Order());
    }

    private static IEnumerable<string[]> Table(string firstHeading) =>
        File.ReadLines(Path.Combine(RepositoryLayout.Root, "docs/operating/kubernetes-workers.md"))
            .SkipWhile(line => !line.StartsWith($"| {firstHeading} |", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(line => line.StartsWith('|'))
            .Select(line => line.Replace("`", "", StringComparison.Ordinal).Split('|', StringSplitOptions.TrimEntries)[1..^1]);

    private static IEnumerable<string> Rights(ManifestSet set) =>
        from binding in set.Of("ClusterRoleBinding").Concat(set.Of("RoleBinding"))
        let role = set.Of(binding.Text("roleRef", "kind"))
            .Single(one => one.Name() == binding.Text("roleRef", "name") && ScopeOf(one) == ScopeOf(binding))
        from subject in binding.Items("subjects")
        from rule in role.Items("rules")
        from resource in rule.Texts("resources")
        from name in rule.Texts("resourceNames").DefaultIfEmpty("")
        from verb in rule.Texts("verbs")
        select $"{subject.Text("name")} {ScopeOf(binding)} {resource} {name} {verb}";

    private static string ScopeOf(JsonNode manifest) => manifest.Text("kind") is "ClusterRole" or "ClusterRoleBinding"
        ? "all"
        : manifest.At("metadata", "namespace")?.ToString() ?? "locks";

    private static string[] Privileges(JsonNode pod) =>
    [
        .. pod["spec"]!.AsObject().Select(field => field.Key).Where(key => key.StartsWith("host", StringComparison.Ordinal)),
        .. pod.Items("spec", "volumes").Select(volume => volume.Text("hostPath", "path")),
        .. pod.Containers().SelectMany(one => one.Texts("securityContext", "capabilities", "add")),
        pod.Text("spec", "priorityClassName"),
        pod.Text("spec", "securityContext", "runAsUser") == "0" ? "user 0" : "",
        pod.Items("spec", "tolerations").Any(one => one.ToJsonString() == """{"operator":"Exists"}""") ? "all tolerations" : "",
    ];
}
