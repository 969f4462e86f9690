using Cluster.Locks.LinuxKernel.Kernel;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class ProcFsTests
{
    [Theory]
    [InlineData(0, "pid:[1]", "/dev/null", "7")]
    [InlineData(0, "pid:[2]", "/dev/dlm-monitor", "7")]
    [InlineData(0, "pid:[2]", "/dev/null", null)]
    [InlineData(1000, "pid:[1]", "/dev/null", null)]
    public void A_name_alone_does_not_make_a_process_a_rival(int user, string pidNamespace, string held, string? found)
    {
        using TemporaryFolder proc = new();
        Link("self/ns/pid", "pid:[1]");
        Link("7/ns/pid", pidNamespace);
        Link("7/fd/3", held);
        File.WriteAllText($"{proc.Path}/7/comm", "dlm_controld\n");
        File.WriteAllText($"{proc.Path}/7/status", $"Name:\tdlm_controld\nUid:\t{user}\t{user}\n");

        Assert.Equal(found, ProcFs.FindProcess("dlm_controld", "/dlm-monitor", proc.Path));

        void Link(string path, string target)
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{proc.Path}/{path}")!);
            File.CreateSymbolicLink($"{proc.Path}/{path}", target);
        }
    }
}
