namespace Cluster.Locks.LinuxKernel;

internal static class Program
{
    public static int Main()
    {
        Console.Error.WriteLine("cluster-dlmd: this build has no controller");
        return 2;
    }
}
