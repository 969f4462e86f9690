using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The paths of the programs that a node runs; they need not come from one build.</summary>
/// <remarks>0.6.0 has no <c>Dlmd</c>.</remarks>
internal sealed record ProgramSet(string Clusterd, string Clusterctl, string Lockd, string Workload, string? Dlmd)
{
    /// <summary>The programs of this checkout.</summary>
    public static ProgramSet Current => new(
        RepositoryLayout.Program("api/Server", "clusterd"),
        RepositoryLayout.Program("api/Cli", "clusterctl"),
        RepositoryLayout.Program("dlm-adapter/UserSpace/Server", "lockd"),
        RepositoryLayout.Program("api/Cli", "clusterctl"),
        RepositoryLayout.Program("dlm-adapter/LinuxKernel", "cluster-dlmd"));

    /// <summary>What precedes the workload's options: it is a command of clusterctl, or in 0.6.0 a program of its own.</summary>
    public string[] WorkloadCommand => Path.GetFileName(Workload) == "clusterctl" ? ["demo", "workload"] : [];

    /// <summary>Runs clusterctl, which must succeed, and returns its output.</summary>
    public Task<string> CtlAsync(params string[] arguments) => Command.RunAsync(Clusterctl, arguments, Eventually.Deadline);
}
