using Cluster.Tests.BmcSimulator;

namespace Cluster.Fencing.Ipmi.Tests;

/// <summary>The target n1 and its neighbour n2 share a chassis and a product serial number.</summary>
public sealed class NeighbourTests
{
    private const string Mine = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c1";
    private const string Theirs = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2";
    private const string Template = "03000200-0400-0500-0006-000700080009";
    private const string OpenBmc = "01020304-0506-0708-090a-0b0c0d0e0f10";

    [Theory]
    [InlineData(Theirs, $"{Mine} CH-77 BOARD-1", $"{Theirs} CH-77 BOARD-2", "")]
    [InlineData(Theirs, "CH-77", "BOARD-2", "")]
    [InlineData(Theirs, $"{Mine} CH-77 PR-77", "", "")]
    [InlineData(Template, $"{Template} CH-77 BOARD-1", "", "")]
    [InlineData(Theirs, "", Theirs, Theirs)]
    [InlineData(Theirs, "", "BOARD-2", Theirs)]
    [InlineData(Template, "", "BOARD-2", "CH-77")]
    public async Task The_neighbour_stays_on(string bmcGuid, string ofTarget, string ofNeighbour, string configured)
    {
        await using var bmc = Start(bmcGuid, "BOARD-2");
        await using var device = new IpmiDevice(bmc.Port, more: ("identity", configured));
        var result = await device.OffAsync(Machine(ofTarget, ofNeighbour));
        Assert.True(result.Failure == FenceFailure.WrongTarget, result.Detail);
        Assert.Empty(bmc.Controls);
    }

    [Theory]
    [InlineData(Mine)]
    [InlineData(Template)]
    [InlineData("0b0b0b0b-1c1c-4d2d-8e3e-4f4f4f4f4f4f")]
    public async Task The_target_is_fenced_whatever_guid_its_bmc_has(string bmcGuid)
    {
        await using var bmc = Start(bmcGuid, "BOARD-1");
        await using var device = new IpmiDevice(bmc.Port);
        var result = await device.OffAsync(Machine($"{Mine} CH-77 PR-77 BOARD-1", $"{Theirs} CH-77 PR-77 BOARD-2"));
        Assert.True(result.Evidence == FenceEvidence.ObservedOff, result.Detail);
    }

    [Theory]
    [InlineData(Mine, $"{Mine}, CH-77, BOARD-1, PR-77")]
    [InlineData(Template, "CH-77, BOARD-1, PR-77")]
    public async Task A_probe_reports_everything_but_placeholders(string bmcGuid, string expected)
    {
        await using var bmc = Start(bmcGuid, "BOARD-1");
        await using var device = new IpmiDevice(bmc.Port);
        Assert.Equal(expected, (await device.ProbeAsync(Mine)).SeenIdentity);
    }

    /// <summary>0.7.0 refused such a BMC, and advised setting <c>identity</c> to what it reports.</summary>
    [Theory]
    [InlineData(OpenBmc, "BOARD-1", true)]
    [InlineData(OpenBmc, "BOARD-2", false)]
    [InlineData(Theirs, "BOARD-3", false)]
    public async Task A_stored_identity_that_became_a_placeholder_works_as_before(string bmcGuid, string board, bool isFenced)
    {
        await using var bmc = Start(bmcGuid, board);
        await using var device = new IpmiDevice(bmc.Port, more: ("identity", OpenBmc));
        var result = await device.OffAsync(Machine(Mine, "BOARD-2"));
        Assert.True(isFenced == (result.Evidence == FenceEvidence.ObservedOff), result.Detail);
    }

    private static KnownMachine Machine(string ofTarget, string ofNeighbour) =>
        new(Values(ofTarget), "", [new FenceNode("n2") { Identities = Values(ofNeighbour) }]);

    private static string[] Values(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static SimulatedBmc Start(string guid, string board) => new(new BmcOptions
    {
        Users = [new BmcUser("admin", "s3cret")],
        Power = new MemoryPowerSwitch(on: true),
        Guid = Guid.Parse(guid).ToByteArray(bigEndian: true),
        Inventory = FruImage.Of("CH-77", board, "PR-77"),
    });
}
