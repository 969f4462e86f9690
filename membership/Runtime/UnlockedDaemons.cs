using Cluster.Linux;

namespace Cluster.Runtime;

/// <summary>Finds the daemons that were not permitted to lock their memory.</summary>
internal static class UnlockedDaemons
{
    /// <summary>Their names. Other programs among the processes decide about their memory themselves.</summary>
    public static IReadOnlyList<string> Among(IEnumerable<int> processes) =>
    [
        .. from process in processes.Distinct()
           let status = (BestEffort.ReadText($"/proc/{process}/status") ?? "").Split('\n')
           let name = Field(status, "Name:")
           where name is "clusterd" or "lockd" or "cluster-dlmd" && Field(status, "VmLck:") == "0 kB"
           select name,
    ];

    private static string Field(string[] status, string key) =>
        Array.Find(status, line => line.StartsWith(key, StringComparison.Ordinal))?[key.Length..].Trim() ?? "";
}
