using System.Runtime.CompilerServices;
using System.Text.Json;
using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>Walks a service's collection of systems, page by page.</summary>
internal sealed class SystemCollection(RedfishOptions options, RedfishConnection bmc)
{
    // Bounds the memory that a collection without end can take. Reaching it is an error: a partial list could hide a twin.
    private const int MaxEntries = 100_000;

    /// <summary>The path of each system, once. A page is read when its first member is needed.</summary>
    /// <exception cref="RedfishException">A page cannot be read, or the collection has no end.</exception>
    public async IAsyncEnumerable<string> PathsAsync([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        await bmc.LoginAsync().ConfigureAwait(false);
        HashSet<string> pages = new(StringComparer.Ordinal);
        HashSet<string> paths = new(StringComparer.Ordinal);
        for (var next = bmc.Root.Systems; next.Length > 0 && pages.Add(bmc.PathOf(next));)
        {
            cancellation.ThrowIfCancellationRequested();
            if (pages.Count > MaxEntries || paths.Count > MaxEntries)
            {
                throw new RedfishException(
                    FenceFailure.Device, Recovery.None,
                    $"{options.Bmc} lists more than {MaxEntries} systems or pages. Set the parameter system to the "
                    + "system's path.");
            }

            var page = await bmc.ReadAsync(next).ConfigureAwait(false);
            if (Fields.Of(page, "Members") is not { ValueKind: JsonValueKind.Array } members)
            {
                throw new RedfishException(
                    FenceFailure.Device, Recovery.None,
                    $"{options.Bmc} answered GET {bmc.PathOf(next)} with no Members. Check that the address is a Redfish "
                    + "service.");
            }

            var before = paths.Count;
            foreach (var link in members.EnumerateArray().Select(member => Fields.Text(member, "@odata.id")))
            {
                if (link.Length > 0 && bmc.PathOf(link) is var path && paths.Add(path))
                {
                    yield return path;
                }
            }

            // A service that ignores the paging query repeats a page under ever new links.
            var repeats = paths.Count == before && members.GetArrayLength() > 0;
            next = repeats ? "" : NextLink(page);
        }
    }

    private static string NextLink(JsonElement page) =>
        Fields.Text(page, "Members@odata.nextLink") is { Length: > 0 } link ? link : Fields.Text(page, "@odata.nextLink");
}
