namespace Cluster.Api.Cli.Tests;

public sealed class ImportKernelLockTests
{
    [Theory]
    [InlineData("protocol=tcp", "Nothing is needed")]
    [InlineData("protocol=sctp", "--protocol sctp")]
    [InlineData("daemon_debug=1", "--log-level debug")]
    [InlineData("lockspace data nodir=1", "works without this line")]
    [InlineData("node id=1 mark=42", "21064")]
    [InlineData("plock_ownership=1", "Nothing is needed")]
    [InlineData("plock_onwership=1", "spelling")]
    public void A_line_of_dlm_conf_gets_its_own_advice(string line, string advice) => Assert.Contains(
        new Imported(Imported.Corosync(), dlm: line).Result.Notes.All,
        note => line.StartsWith(note.Subject, StringComparison.Ordinal)
            && note.Advice.Contains(advice, StringComparison.Ordinal));

    [Theory]
    [InlineData("controld", "args", "x", "enable --now cluster-dlmd")]
    [InlineData("lvmlockd", "adopt", "1", "Start it with systemd")]
    [InlineData("LVM-activate", "activation_mode", "shared", "--lock-start")]
    [InlineData("Filesystem", "fstype", "gfs2", "/etc/fstab")]
    public void A_site_with_shared_storage_is_not_sent_back_to_Pacemaker(string agent, string key, string value, string advice)
    {
        string cib = $"""
            <cib><configuration><resources><clone id="all"><primitive id="one" class="ocf" provider="heartbeat" type="{agent}">
            <instance_attributes id="i"><nvpair id="p" name="{key}" value="{value}"/></instance_attributes>
            </primitive></clone></resources></configuration></cib>
            """;
        Imported[] both =
        [
            new(Imported.Corosync(), cib), Imported.Pcs($"pcs resource create one ocf:heartbeat:{agent} {key}={value}"),
        ];

        Assert.All(both.Select(each => string.Join('\n', each.Result.Notes.All.Select(note => note.Advice))), all =>
        {
            Assert.Contains(advice, all, StringComparison.Ordinal);
            Assert.DoesNotContain("keep Pacemaker", all, StringComparison.Ordinal);
        });
    }
}
