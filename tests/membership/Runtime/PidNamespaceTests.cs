using System.Diagnostics;
using System.Globalization;
using Cluster.Client.Processes;
using Cluster.Runtime.Processes;

namespace Cluster.Runtime.Tests;

/// <summary>A member in a container names its holders by the container's numbers.</summary>
public sealed class PidNamespaceTests
{
    [Fact]
    public void In_the_daemons_namespace_only_a_living_process_is_found()
    {
        ProcessIdentity self = ProcessIdentity.Of(Environment.ProcessId)!.Value;

        Assert.Equal([self], PidNamespace.Find(self.Id, self));
        Assert.Empty(PidNamespace.Find(self.Id, self with { StartTicks = self.StartTicks + 1 }));
        Assert.Empty(PidNamespace.Find(self.Id, self with { Id = 0 }));
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task A_number_of_a_namespace_below_is_translated()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, for a PID namespace");
        using Process outer = Process.Start(new ProcessStartInfo(
            "unshare", ["--pid", "--kill-child", "--mount-proc", "sh", "-c", "sleep 120 & echo $!; wait"])
        {
            RedirectStandardOutput = true,
        })!;
        try
        {
            string? line = await outer.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
            int inner = int.Parse(line!, CultureInfo.InvariantCulture);
            int member = ChildOf(outer.Id);
            ProcessIdentity holder = ProcessIdentity.Of(ChildOf(member))!.Value;

            Assert.Equal([holder], PidNamespace.Find(member, holder with { Id = inner }));
            Assert.Empty(PidNamespace.Find(member, holder));
            Assert.Empty(PidNamespace.Find(member, new ProcessIdentity(inner, holder.StartTicks + 1)));
        }
        finally
        {
            outer.Kill();
        }
    }

    private static int ChildOf(int parent) => Directory.EnumerateDirectories("/proc")
        .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out int id) ? id : 0)
        .Single(id => id > 0 && HasParent(id, parent));

    private static bool HasParent(int id, int parent)
    {
        try
        {
            return File.ReadLines($"/proc/{id}/status").Contains($"PPid:\t{parent}");
        }
        catch (IOException)
        {
            return false;
        }
    }
}
