using Cluster.Linux;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Neither dpkg nor rpm lets the installed package refuse its replacement: the incoming script has the last word. Those
/// of 0.7.0 and 0.8.0 give up only if <c>--restart --check</c> says to try later. So the installed package's prerm notes the
/// process id of the package manager that it has refused, and that is the answer while the process runs.
/// </summary>
internal static class RefusedPackage
{
    private const string Note = "/run/clusterd-package-refused";

    public const string Reason = "this package is too old for the cluster's feature level. Neither waiting nor stopping "
        + "clusterd helps; keep the installed release";

    // rpm leaves the note behind, and its process id is used again some day.
    public static bool IsBeingInstalled() => int.TryParse(BestEffort.ReadText(Note), out int process)
        && Directory.Exists($"/proc/{process}")
        && DateTime.UtcNow - File.GetLastWriteTimeUtc(Note) < TimeSpan.FromMinutes(10);
}
