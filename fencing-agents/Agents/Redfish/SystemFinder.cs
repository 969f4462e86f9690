using System.Text.Json;
using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>Finds the system that is meant among those of a service, and never takes another one for it.</summary>
internal sealed class SystemFinder(RedfishOptions options, RedfishConnection bmc)
{
    private const int MostSystems = 64;
    private const int MostNamed = 8;

    /// <summary>All systems.</summary>
    public async Task<IReadOnlyList<ComputerSystem>> AllAsync()
    {
        List<ComputerSystem> systems = [];
        foreach (var path in await PathsAsync().ConfigureAwait(false))
        {
            systems.Add(await ReadAsync(path).ConfigureAwait(false));
        }

        return systems;
    }

    /// <summary>Reads one again.</summary>
    public async Task<ComputerSystem> ReadAsync(string path) =>
        ComputerSystem.From(path, await bmc.ReadAsync(path).ConfigureAwait(false));

    /// <param name="plug">What it is called at the service; empty: as the device says, else by the target's name, else the only one.</param>
    /// <param name="target">The node's name.</param>
    /// <exception cref="RedfishException">There is none, or more than one, or it is another machine than expected.</exception>
    public async Task<ComputerSystem> FindAsync(string plug, string target)
    {
        await bmc.LoginAsync().ConfigureAwait(false);
        var wanted = plug.Length > 0 ? plug : options.System;
        var found = wanted.StartsWith('/') ? await ReadAsync(wanted).ConfigureAwait(false)
            : wanted.Length > 0 ? await ByIdAsync(wanted).ConfigureAwait(false)
            : await ByWhatItIsAsync(target).ConfigureAwait(false);
        return found.Identity.Fits(options.Expected)
            ? found
            : throw new RedfishException(
                FenceFailure.WrongTarget, Recovery.None,
                $"{options.Bmc} holds another machine: its system {found.Id} says {Said(found)}, expected is {options.Expected.Words}. Check which BMC has this address.");
    }

    private async Task<ComputerSystem> ByIdAsync(string id)
    {
        var paths = await PathsAsync().ConfigureAwait(false);
        var path = paths.FirstOrDefault(each => ComputerSystem.LastSegment(each) == id)
            ?? paths.FirstOrDefault(each => ComputerSystem.LastSegment(each).Equals(id, StringComparison.OrdinalIgnoreCase));
        if (path is not null)
        {
            return await ReadAsync(path).ConfigureAwait(false);
        }

        // The last part of a path is the id by the specification, and is not always.
        var systems = await AllAsync().ConfigureAwait(false);
        return systems.FirstOrDefault(each => each.Id == id)
            ?? throw new RedfishException(
                FenceFailure.Configuration, Recovery.None, $"{options.Bmc} knows no system '{id}'. It knows: {Named(systems)}. Correct the parameter system, or the plug.");
    }

    private async Task<ComputerSystem> ByWhatItIsAsync(string target)
    {
        var systems = await AllAsync().ConfigureAwait(false);
        if (systems.Count == 1)
        {
            return systems[0];
        }

        if (systems.Count == 0)
        {
            throw new RedfishException(FenceFailure.Configuration, Recovery.None, $"{options.Bmc} knows no system. Check that it is the BMC of a machine.");
        }

        List<ComputerSystem> fitting = options.Expected.IsEmpty
            ? [.. systems.Where(each => each.Id == target || SystemIdentity.SameHost(each.Identity.HostName, target))]
            : [.. systems.Where(each => each.Identity.Fits(options.Expected))];
        return fitting.Count == 1
            ? fitting[0]
            : throw new RedfishException(
                fitting.Count == 0 && !options.Expected.IsEmpty ? FenceFailure.WrongTarget : FenceFailure.Configuration, Recovery.None,
                $"{options.Bmc} knows {systems.Count} systems, {(fitting.Count == 0 ? "none" : "more than one")} of which is "
                    + $"{(options.Expected.IsEmpty ? $"called {target}" : options.Expected.Words)}: {Named(systems)}. Set the parameter system, or uuid.");
    }

    private async Task<IReadOnlyList<string>> PathsAsync()
    {
        await bmc.LoginAsync().ConfigureAwait(false);
        List<string> paths = [];
        var next = bmc.Root.Systems;
        while (next.Length > 0 && paths.Count < MostSystems)
        {
            var page = await bmc.ReadAsync(next).ConfigureAwait(false);
            if (Fields.Of(page, "Members") is not { ValueKind: JsonValueKind.Array } members)
            {
                throw new RedfishException(
                    FenceFailure.Device, Recovery.None, $"{options.Bmc} answered GET {bmc.PathOf(next)} with no Members. Check that the address is a Redfish service.");
            }

            var before = paths.Count;
            paths.AddRange(members.EnumerateArray().Select(member => Fields.Text(member, "@odata.id")).Where(link => link.Length > 0).Select(bmc.PathOf));
            next = paths.Count > before ? Fields.Text(page, "Members@odata.nextLink") : "";
        }

        return [.. paths.Distinct(StringComparer.Ordinal).Take(MostSystems)];
    }

    private static string Said(ComputerSystem system) => system.Identity.Words is { Length: > 0 } words ? words : "nothing of what it is";

    private static string Named(IReadOnlyList<ComputerSystem> systems) =>
        string.Join(", ", systems.Take(MostNamed).Select(each => each.Identity.HostName.Length > 0 ? $"{each.Id} ({each.Identity.HostName})" : each.Id))
            + (systems.Count > MostNamed ? ", ..." : "");
}
