using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>Finds the system that is meant among those of a service, and never takes another one for it.</summary>
internal sealed class SystemFinder(RedfishOptions options, RedfishConnection bmc)
{
    private const int MostNamed = 8;

    private readonly SystemCollection _collection = new(options, bmc);

    /// <summary>All systems.</summary>
    public async Task<IReadOnlyList<ComputerSystem>> AllAsync() =>
        await ReadEachAsync(await _collection.PathsAsync().ToListAsync().ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Reads one again.</summary>
    public async Task<ComputerSystem> ReadAsync(string path) =>
        ComputerSystem.From(path, await bmc.ReadAsync(path).ConfigureAwait(false));

    /// <summary>The systems of a target: one for each plug, or the one that the device or the target's name selects.</summary>
    /// <exception cref="RedfishException">One cannot be found, or is not this target's alone.</exception>
    public async Task<List<ComputerSystem>> FindAsync(string target, IReadOnlyList<string> plugs)
    {
        try
        {
            options.Targets.Check(target, plugs);
            List<ComputerSystem> systems = [];
            foreach (var plug in plugs.Count > 0 ? plugs : [""])
            {
                systems.Add(await FindOneAsync(plug, target).ConfigureAwait(false));
            }

            return systems;
        }
        catch (FenceConfigurationException error)
        {
            throw new RedfishException(FenceFailure.Configuration, Recovery.None, error.Message) { Reached = false };
        }
    }

    /// <param name="plug">What it is called at the service; empty: as the device says, else by the target's name, else the only one.</param>
    /// <param name="target">The node's name.</param>
    /// <exception cref="RedfishException">There is none, or more than one, or it is another machine than expected.</exception>
    private async Task<ComputerSystem> FindOneAsync(string plug, string target)
    {
        await bmc.LoginAsync().ConfigureAwait(false);
        var wanted = plug.Length > 0 ? plug : options.System;
        var found = wanted.StartsWith('/') ? await ReadAsync(wanted).ConfigureAwait(false)
            : wanted.Length > 0 ? await ByIdAsync(wanted).ConfigureAwait(false)
            : await ByWhatItIsAsync(target).ConfigureAwait(false);
        RequireOwn(found, target);
        return found.Identity.Fits(options.Expected)
            ? found
            : throw new RedfishException(
                FenceFailure.WrongTarget, Recovery.None,
                $"{options.Bmc} holds another machine: its system {found.Id} reports {Said(found)}, but {options.Expected.Words} is expected. Check which BMC has this address.");
    }

    // Only the service knows that an id, a path and a host name mean the same system.
    private void RequireOwn(ComputerSystem system, string target)
    {
        options.Targets.RequireOwn(target, system.Id);
        options.Targets.RequireOwn(target, ComputerSystem.LastSegment(system.Path));
        if (options.System.Length == 0
            && options.Targets.Unmapped.FirstOrDefault(other => other != target && IsFor(system, other)) is { } found)
        {
            throw options.Targets.Shared(system.Id, target, found);
        }
    }

    private bool IsFor(ComputerSystem system, string target) => options.Expected.IsEmpty
        ? system.Id == target || SystemIdentity.SameHost(system.Identity.HostName, target)
        : system.Identity.Fits(options.Expected);

    private async Task<ComputerSystem> ByIdAsync(string id)
    {
        List<string> paths = [];
        await foreach (var path in _collection.PathsAsync().ConfigureAwait(false))
        {
            if (ComputerSystem.LastSegment(path) == id)
            {
                return await ReadAsync(path).ConfigureAwait(false);
            }

            paths.Add(path);
        }

        if (paths.FindAll(each => ComputerSystem.LastSegment(each).Equals(id, StringComparison.OrdinalIgnoreCase)) is [var only])
        {
            return await ReadAsync(only).ConfigureAwait(false);
        }

        // The last part of a path is the id by the specification, and is not always.
        var systems = await ReadEachAsync(paths).ConfigureAwait(false);
        return systems.FirstOrDefault(each => each.Id == id)
            ?? throw new RedfishException(
                FenceFailure.Configuration, Recovery.None, $"{options.Bmc} has no system '{id}'. It has: {Named(systems)}. Correct the parameter system, or the plug.");
    }

    private async Task<ComputerSystem> ByWhatItIsAsync(string target)
    {
        var paths = await _collection.PathsAsync().ToListAsync().ConfigureAwait(false);
        if (paths.Count == 0)
        {
            throw new RedfishException(FenceFailure.Configuration, Recovery.None, $"{options.Bmc} has no system. Check that it is the BMC of a machine.");
        }

        // The only system is the target's only if no other node is fenced at this address.
        if (paths is [var only] && options.Targets.IsAlone(target))
        {
            return await ReadAsync(only).ConfigureAwait(false);
        }

        var systems = await ReadEachAsync(paths).ConfigureAwait(false);
        List<ComputerSystem> fitting = [.. systems.Where(each => IsFor(each, target))];
        var remedy = options.Targets.IsShared
            ? "The device can have several targets: give each a plug, or add one device for each target and name that target."
            : options.Targets.IsAlone(target) ? "Set the parameter system, or uuid."
            : "This address is used for another node too: check the devices' addresses and the topology. "
                + "If they are right, set the parameter system, or uuid.";
        return fitting.Count == 1
            ? fitting[0]
            : throw new RedfishException(
                fitting.Count == 0 && !options.Expected.IsEmpty ? FenceFailure.WrongTarget : FenceFailure.Configuration, Recovery.None,
                $"{options.Bmc} has {systems.Count} system{(systems.Count == 1 ? "" : "s")}, "
                    + $"{(fitting.Count == 0 ? "none" : "more than one")} of which is "
                    + $"{(options.Expected.IsEmpty ? $"called {target}" : options.Expected.Words)}: {Named(systems)}. {remedy}");
    }

    private async Task<IReadOnlyList<ComputerSystem>> ReadEachAsync(List<string> paths)
    {
        List<ComputerSystem> systems = [];
        foreach (var path in paths)
        {
            try
            {
                systems.Add(await ReadAsync(path).ConfigureAwait(false));
            }
            catch (RedfishException error) when (error.Status is 404 or 410)
            {
                // Removed since it was listed. After any other failure it might be the target, so that ends the search.
            }
            catch (RedfishException error) when (error.Failure == FenceFailure.TimedOut && systems.Count > 0)
            {
                throw new RedfishException(
                    error.Failure, Recovery.None,
                    $"{error.Message} It has {paths.Count} systems, of which {systems.Count} were read. "
                        + "Give the target's id as its plug or as the parameter system, so that only that one is read.");
            }
        }

        return systems;
    }

    private static string Said(ComputerSystem system) => system.Identity.Words is { Length: > 0 } words ? words : "no identity";

    private static string Named(IReadOnlyList<ComputerSystem> systems) =>
        string.Join(", ", systems.Take(MostNamed).Select(each => each.Identity.HostName.Length > 0 ? $"{each.Id} ({each.Identity.HostName})" : each.Id))
            + (systems.Count > MostNamed ? ", ..." : "");
}
