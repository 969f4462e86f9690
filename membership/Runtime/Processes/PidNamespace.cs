using System.Globalization;
using Cluster.Client.Processes;
using Cluster.Linux;

namespace Cluster.Runtime.Processes;

/// <summary>
/// Finds a process by the number that it has in a member's PID namespace, which may lie below the daemon's, as in a container.
/// Taken as the daemon's own, that number would name another process or none, and a living holder would count as ended (S3).
/// </summary>
internal static class PidNamespace
{
    /// <summary>The living processes that <paramref name="observer"/> may mean, as the daemon numbers them.</summary>
    /// <param name="observer">The process that named it, by the daemon's number.</param>
    /// <param name="named">The process as the observer sees it.</param>
    /// <returns>More than one only if processes of several namespaces share the number and the start time.</returns>
    public static ProcessIdentity[] Find(int observer, ProcessIdentity named)
    {
        int depth = ProcessIdentity.NumbersOf(observer).Length - 1;
        if (depth <= 0)
        {
            return named.Id <= 0 || named.HasEnded() ? [] : [named];
        }

        ProcessIdentity[] found =
        [
            .. Directory.EnumerateDirectories("/proc")
                .Select(path => int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out int id) ? id : 0)
                .Select(id => new ProcessIdentity(id, named.StartTicks))
                .Where(process => process.Id > 0 && ProcessIdentity.Of(process.Id) == process)
                .Where(process => ProcessIdentity.NumbersOf(process.Id).ElementAtOrDefault(depth) == named.Id),
        ];

        // A namespace gives a number to one process only.
        return found.Length > 1 && NamespaceOf(observer) is { } own
            && Array.FindAll(found, process => NamespaceOf(process.Id) == own) is [var only] ? [only] : found;
    }

    private static string? NamespaceOf(int id) => BestEffort.Read(() => new FileInfo(PathOf(id, "ns/pid")).LinkTarget);

    private static string PathOf(int id, string file) => string.Create(CultureInfo.InvariantCulture, $"/proc/{id}/{file}");
}
