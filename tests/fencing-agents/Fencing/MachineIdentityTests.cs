namespace Cluster.Fencing.Tests;

public sealed class MachineIdentityTests
{
    private const string One = "00112233-4455-4677-8899-aabbccddeeff";
    private const string OneSwapped = "33221100-5544-7746-8899-AABBCCDDEEFF";
    private const string OneReversed = "ffeeddcc-bbaa-9988-7746-554433221100";
    private const string Two = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2";
    private const string Template = "03000200-0400-0500-0006-000700080009";

    [Theory]
    [InlineData(Template, true)]
    [InlineData("00020003-0004-0005-0006-000700080009", true)]
    [InlineData("09000800-0700-0600-0500-040003000200", true)]
    [InlineData("{44454C4C-0000-1020-8020-80C04F202020}", true)]
    [InlineData("fefefefefefefefefefefefefefefefe", true)]
    [InlineData("1c2d3e4f-ffff-ffff-ffff-ffffffffffff", true)]
    [InlineData("01020304-0506-0708-090a-0b0c0d0e0f10", true)]
    [InlineData("04030201-0605-0807-090a-0b0c0d0e0f10", true)]
    [InlineData("100f0e0d-0c0b-0a09-0807-060504030201", true)]
    [InlineData("0d0e0f10-0b0c-090a-0807-060504030201", true)]
    [InlineData("03020100-0504-0706-0809-0a0b0c0d0e0f", true)]
    [InlineData("01010101-0101-0101-0101-010101010101", true)]
    [InlineData("00000010-0000-0080-0040-000000000000", true)]
    [InlineData("8002ef25-82ec-b042-8fb6-10adccc67c02", true)]
    [InlineData("Unspecified Base Board Serial Number", true)]
    [InlineData("$PRODUCT_SERIAL_NUMBER", true)]
    [InlineData("12345678901234567", true)]
    [InlineData("0123456789", true)]
    [InlineData("2345678", false)]
    [InlineData("01020304-0506-0708-090a-0b0c0d0e0f11", false)]
    [InlineData("TO BE FILLED BY O.E.M", true)]
    [InlineData("Not Settable", true)]
    [InlineData("xxXXxxXX", true)]
    [InlineData("00000000-0000-0000-0000-ac1f6b123456", false)]
    [InlineData("CZ1234", false)]
    public void Placeholders_are_known_in_every_spelling(string value, bool expected) =>
        Assert.Equal((expected, !expected), (MachineIdentity.IsPlaceholder(value), MachineIdentity.AreSame(value, value)));

    [Fact]
    public void Only_what_one_node_alone_reports_is_kept()
    {
        var nodes = MachineIdentity.WithoutShared(
            [Node("n1", One, "ch-77", "BOARD-1", "board-1"), Node("n2", OneReversed, " CH-77", Two), Node("n3", Template)]);
        Assert.Equal(
            ["n1: BOARD-1 board-1", $"n2: {Two}", "n3: "],
            nodes.Select(node => $"{node.Name}: {string.Join(' ', node.Identities)}"));
    }

    [Theory]
    [InlineData($"{One}, CH-77, BOARD-1", $"UUID {OneSwapped}, serial number ch-77", true)]
    [InlineData(OneSwapped, $"{OneReversed}, CH-77", true)]
    [InlineData("CH-77, BOARD-1", "CH-77, BOARD-1", true)]
    [InlineData($"{One}, CH-77", $"{Two}, CH-77", false)]
    [InlineData($"{One}, BOARD-1", $"{One}, BOARD-2", false)]
    [InlineData("CH-77, BOARD-1", "CH-77, BOARD-2", false)]
    [InlineData("serial number CH-77, host name node1", "serial number CH-77, host name node2", false)]
    [InlineData("host name localhost", "host name localhost", false)]
    [InlineData($"UUID {Template}, serial number Default string", $"UUID {Template}, serial number Default string", false)]
    [InlineData(One, "CH-77", false)]
    [InlineData("", "", false)]
    public void Two_reports_are_one_machine_only_if_they_agree_in_all_that_both_state(string one, string other, bool expected) =>
        Assert.All(
            [(one, other), (other, one)],
            pair => Assert.Equal(expected, new MachineReport(pair.Item1).AgreesWith(new MachineReport(pair.Item2))));

    [Theory]
    [InlineData($"{One}, CH-77", $"{One} CH-77", $"{Two} CH-77", ProbeVerdict.Good, "")]
    [InlineData($"{Two}, CH-77", $"{One} CH-77", $"{Two} CH-77", ProbeVerdict.Bad, "belongs to n2")]
    [InlineData($"{Two}, CH-77", "CH-77", Two, ProbeVerdict.Bad, "belongs to n2")]
    [InlineData($"{One}, CH-77", One, "CH-77", ProbeVerdict.Bad, "fencing.identities on n2")]
    [InlineData($"uuid={Two} serial=CH-77", $"{One} CH-77", "", ProbeVerdict.Bad, "another UUID")]
    [InlineData("CH-77", $"{One} CH-77", $"{Two} CH-77", ProbeVerdict.Unknown, "")]
    [InlineData(Template, Template, "", ProbeVerdict.Unknown, "")]
    public void A_plug_ins_report_is_judged_by_the_same_rule(
        string seen, string ofTarget, string ofOther, ProbeVerdict expected, string detail)
    {
        var probe = FenceProbe.From(FenceResult.Done(PowerState.On, "on")) with { SeenIdentity = seen };
        var judged = IdentityJudge.Identified(probe, "n1", [Node("n1", ofTarget.Split(' ')), Node("n2", ofOther.Split(' '))]);
        Assert.Equal((expected, expected != ProbeVerdict.Bad), (judged.Identity, judged.IsSound));
        Assert.Contains(detail, judged.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_node_wins_over_what_a_probe_found_before()
    {
        var found = new KnownMachine(["CH-77"], $"{Two}, CH-77, BOARD-2", []);
        Assert.Equal(ProbeVerdict.Good, MachineIdentity.Judge(Two, found).Verdict);
        Assert.Equal("n2", MachineIdentity.Judge(Two, found with { Others = [Node("n2", "BOARD-2")] }).OtherNode);
        Assert.Equal(ProbeVerdict.Bad, MachineIdentity.Judge($"{One}, CH-77", found).Verdict);
    }

    private static FenceNode Node(string name, params string[] identities) => new(name) { Identities = identities };
}
