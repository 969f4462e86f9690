namespace Cluster.Tests.DevCluster;

/// <summary>Finds the programs that nodes run: beside this one if it is installed, else in their projects' output.</summary>
public static class ProgramPaths
{
    private const string Framework = "net11.0";

    /// <summary>Debug or Release: the configuration of a development build.</summary>
    public static string Configuration { get; } =
        AppContext.BaseDirectory.Contains("/Release/", StringComparison.Ordinal) ? "Release" : "Debug";

    /// <summary>The folder of <c>Cluster.sln</c> if this program runs from a project's output; null if it is installed.</summary>
    public static string? Checkout { get; } = FindCheckout();

    /// <summary>The folder in <c>CLUSTER_PROGRAMS</c>. In a checkout its programs replace the development builds.</summary>
    public static string? Shipped { get; } =
        Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS") is { Length: > 0 } folder ? folder : null;

    /// <summary>Whether the programs are the NativeAOT ones, not development builds.</summary>
    public static bool AreNative => Checkout is null || Shipped is not null;

    public static string Clusterd => Find("api/Server", "clusterd");

    public static string Clusterctl => Find("api/Cli", "clusterctl");

    public static string Lockd => Find("dlm-adapter/UserSpace/Server", "lockd");

    public static string ClusterDlmd => Find("dlm-adapter/LinuxKernel", "cluster-dlmd");

    /// <summary>The path of a program.</summary>
    /// <exception cref="FileNotFoundException">It is missing; the message has the remedy.</exception>
    public static string Find(string project, string name)
    {
        if (Checkout is null)
        {
            return Existing(Path.Combine(AppContext.BaseDirectory, name), "install the package clusterd, which has all programs");
        }

        return Shipped is not null && File.Exists(Path.Combine(Shipped, name))
            ? Path.Combine(Shipped, name)
            : Existing(
                Path.Combine(Checkout, project, "bin", Configuration, Framework, name),
                $"run 'dotnet build -c {Configuration} Cluster.sln'");
    }

    private static string Existing(string path, string remedy) =>
        File.Exists(path) ? path : throw new FileNotFoundException($"{path} is missing; {remedy}", path);

    private static string? FindCheckout()
    {
        if (!AppContext.BaseDirectory.TrimEnd('/').EndsWith($"/bin/{Configuration}/{Framework}", StringComparison.Ordinal))
        {
            return null;
        }

        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Cluster.sln")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName;
    }
}
