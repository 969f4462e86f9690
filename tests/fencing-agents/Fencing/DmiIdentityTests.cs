namespace Cluster.Fencing.Tests;

public sealed class DmiIdentityTests
{
    [Fact]
    public void A_machine_reports_what_it_did_under_the_former_release_and_no_device_is_compared_with_a_placeholder()
    {
        const string Canned = "Unspecified Base Board Serial Number";
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            File.WriteAllText(Path.Combine(folder.FullName, "product_serial"), "CZ1234\n");
            File.WriteAllText(Path.Combine(folder.FullName, "chassis_serial"), "Default string\n");
            File.WriteAllText(Path.Combine(folder.FullName, "board_serial"), $"{Canned}\n");

            var node = new FenceNode("n1") { Identities = DmiIdentity.Read(folder.FullName) };

            Assert.Equal($"CZ1234,{Canned}", string.Join(',', node.Identities));
            Assert.Equal("CZ1234", Assert.Single(MachineIdentity.WithoutShared([node])[0].Identities));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
