using System.Security.Cryptography;
using Cluster.Benchmarks.Detection;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Services;

/// <summary>corosync and Pacemaker on each node, configured as pcs does it. <c>pacemaker.sh</c> keeps the nodes apart.</summary>
internal sealed class PacemakerRig(CancellationToken cancellation) : ServiceRig(cancellation)
{
    private const string Totem = "  crypto_cipher: aes256\n  crypto_hash: sha256\n";

    private string Script => Path.Combine(Folder, "pacemaker.sh");

    /// <summary>The installed version; null if it or a program that it needs here is missing.</summary>
    public static string? InstalledVersion() =>
        Programs.Installed("pacemakerd", "crm_mon", "corosync", "fence_ipmilan", "ipmitool", "setpriv")
            ? SystemCommand.Run("pacemakerd", ["--version"]).Split('\n')[0]
            : null;

    protected override string Prepare()
    {
        using StreamReader script = new(typeof(PacemakerRig).Assembly.GetManifestResourceStream("pacemaker.sh")!);
        File.WriteAllText(Script, script.ReadToEnd());
        File.WriteAllBytes(Path.Combine(Folder, "authkey"), RandomNumberGenerator.GetBytes(256));
        File.WriteAllText(
            Path.Combine(Folder, "corosync.conf"), CorosyncNode.Configuration("/var/log/corosync", Totem, Nodes, host => host));

        // The short dc-deadtime saves 18 s before the first election. It is removed when the address is added.
        File.WriteAllText(Path.Combine(Folder, "cib.xml"), $"""
            <cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
              <configuration>
                <crm_config>
                  <cluster_property_set id="cib-bootstrap-options">
                    <nvpair id="deadtime" name="dc-deadtime" value="2s"/>
                  </cluster_property_set>
                </crm_config>
                <nodes/>
                <resources>{string.Concat(Enumerable.Range(1, Nodes).Select(FenceDevice))}</resources>
                <constraints/>
              </configuration>
              <status/>
            </cib>
            """);
        return $"exec bash '{Script}' boot \"$PWD\"";
    }

    protected override Task<int> FormAsync() => SettleAsync(started: Nodes);

    protected override Task<int> PlaceAsync(int holder, RigResource resource)
    {
        string parameters = string.Concat(resource.Parameters.Select(
            each => $"<nvpair id='bench-{each.Name}' name='{each.Name}' value='{each.Value}'/>"));
        Run("add", $"""
            <configuration>
              <resources>
                <primitive id="bench" class="ocf" provider="heartbeat" type="{resource.Agent}">
                  <instance_attributes id="bench-parameters">{parameters}</instance_attributes>
                  <operations>
                    <op id="bench-monitor" name="monitor" interval="{resource.CheckEvery}s" timeout="{resource.CheckTimeout}s"/>
                    <op id="bench-start" name="start" interval="0s" timeout="{resource.StopTimeout}s"/>
                    <op id="bench-stop" name="stop" interval="0s" timeout="{resource.StopTimeout}s"/>
                  </operations>
                </primitive>
              </resources>
              <constraints><rsc_location id="prefer" rsc="bench" node="n{holder}" score="100"/></constraints>
            </configuration>
            """);
        return SettleAsync(started: Nodes + 1);
    }

    /// <summary>The cipher suite is given, as it is for our agent, so that neither spends time on finding it.</summary>
    private static string FenceDevice(int node) => $"""
        <primitive id="bmc-n{node}" class="stonith" type="fence_ipmilan">
          <instance_attributes id="bmc-n{node}-parameters">
            <nvpair id="bmc-n{node}-ip" name="ip" value="{NamespaceNetwork.BmcAddress(node)}"/>
            <nvpair id="bmc-n{node}-username" name="username" value="{LocalCluster.BmcUser}"/>
            <nvpair id="bmc-n{node}-password" name="password" value="{LocalCluster.BmcPassword}"/>
            <nvpair id="bmc-n{node}-lanplus" name="lanplus" value="1"/>
            <nvpair id="bmc-n{node}-cipher" name="cipher" value="3"/>
            <nvpair id="bmc-n{node}-hosts" name="pcmk_host_list" value="n{node}"/>
          </instance_attributes>
          <operations><op id="bmc-n{node}-monitor" name="monitor" interval="60s"/></operations>
        </primitive>
        """;

    private async Task<int> SettleAsync(int started)
    {
        string leader = "";
        await UntilAsync($"an idle DC with {started} started resources", () =>
        {
            leader = Run("leader", $"{started}").Trim();
            return leader.Length > 0;
        });
        return Machines.Nodes.Single(node => node.Name == leader).Id;
    }

    private string Run(string verb, string argument) =>
        SystemCommand.Run("bash", [Script, verb, Machines.Nodes[0].Folder, argument]);
}
