using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Spaces;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class RecordFileTests
{
    [Fact]
    public void A_record_of_the_last_release_is_read()
    {
        using TemporaryFolder folder = new();
        const string Space = """{"name":"fs","use":"Mounted","nodes":[],"leaveValue":0,"isAnsweredAhead":false}""";
        File.WriteAllText(folder["spaces"], $$"""{"address":"10.0.0.1","comms":[],"spaces":[{{Space}}]}""" + '\0');

        Assert.Equal(KernelUse.Mounted, new RecordFile(folder.Path).Load().Find("fs")?.Use);
    }

    [Fact]
    public void After_the_first_save_no_other_needs_room_and_the_last_one_is_read()
    {
        using TemporaryFolder folder = new();
        long[] Sizes() => [.. Directory.GetFiles(folder.Path).Order().Select(file => new FileInfo(file).Length)];
        RecordFile file = new(folder.Path);
        file.Save(ControllerRecord.Empty);
        long[] reserved = Sizes();

        foreach (string address in new[] { new string('a', 100_000), "b", "c" })
        {
            file.Save(ControllerRecord.Empty with { Address = address });

            Assert.Equal(address, new RecordFile(folder.Path).Load().Address);
            Assert.Equal(reserved, Sizes());
        }
    }
}
