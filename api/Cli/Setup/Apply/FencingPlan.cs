using Cluster.Api.Cli.Export;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>What a fencing file would change, validated as a whole before the first write.</summary>
/// <param name="Wanted">The layout afterwards.</param>
/// <param name="Steps">The writes, in order.</param>
/// <param name="Warnings">What is accepted, but worth a look.</param>
internal sealed record FencingPlan(FencingLayout Wanted, IReadOnlyList<FencingStep> Steps, IReadOnlyList<string> Warnings)
{
    /// <exception cref="CliException">Something would be refused. The message lists everything.</exception>
    public static async Task<FencingPlan> MakeAsync(
        FencingFile file, ClusterFencing cluster, DeviceCheck check, CancellationToken cancellation)
    {
        FencingLayout old = cluster.Layout;
        var trial = new Trial(cluster, cancellation);
        foreach (string name in file.Nodes.Keys.Except(old.Nodes))
        {
            // An export lists every node with its defaults, and must still apply after one was removed.
            (file.Nodes[name] is { Votes: 1, Labels.Count: 0 } ? trial.Warnings : trial.Errors)
                .Add($"nodes.{name}: the cluster has no such node. Its nodes are {string.Join(", ", old.Nodes)}.");
        }

        // A device that is as the file has it is not written: that would clear what the cluster has found against it.
        var devices = new SortedDictionary<string, FenceDeviceSpec>(StringComparer.Ordinal);
        bool IsAsInFile(string name) => old.Devices.TryGetValue(name, out FenceDeviceSpec? present)
            && file.Devices.TryGetValue(name, out FenceDeviceSpec? given) && FencingFields.AreEqual(present, given);
        bool onlyAdds = old.Devices.Keys.All(IsAsInFile);
        foreach ((string name, FenceDeviceSpec given) in file.Devices)
        {
            devices[name] = IsAsInFile(name)
                ? old.Devices[name]
                : await trial.StoredAsync(name, given, mayBeBlocked: !onlyAdds && !old.Devices.ContainsKey(name))
                    .ConfigureAwait(false);
        }

        trial.ThrowIfRefused();
        FencingLayout wanted = old with
        {
            Devices = devices,
            Topology = file.Topology,
            Labels = old.Labels.ToDictionary(
                node => node.Key, node => LabelsAfter(node.Value, file.Nodes.GetValueOrDefault(node.Key)?.Labels)),
        };
        List<FencingStep> steps = FencingOrder.Of(old, wanted, trial.Blocked);
        steps.AddRange(
            from node in cluster.Nodes
            let votes = file.Nodes.GetValueOrDefault(node.Name)?.Votes
            where votes is not null && votes != node.Votes
            select new FencingStep.ChangeNode(node.Name, new NodeProperties(votes, null)));
        if (steps.OfType<FencingStep.PutDevice>().Any())
        {
            trial.Errors.AddRange(await check.OverlapsAsync(devices, cancellation).ConfigureAwait(false));
        }

        await trial.TryRestAsync(steps, wanted).ConfigureAwait(false);
        trial.ThrowIfRefused();
        return new FencingPlan(wanted, steps, [.. trial.Warnings, .. WarningsOf(wanted, cluster.Nodes)]);
    }

    private static IReadOnlyDictionary<string, string> LabelsAfter(
        IReadOnlyDictionary<string, string> present, IReadOnlyDictionary<string, string>? given) => given is null
            ? present
            : present.Where(label => ExportDocument.IsStateLabel(label.Key)).UnionBy(given, label => label.Key).ToDictionary();

    private static IEnumerable<string> WarningsOf(FencingLayout wanted, IReadOnlyList<NodeDocument> nodes)
    {
        foreach (string name in wanted.Topology.SelectMany(entry => entry.Targets!.Names).Except(wanted.Nodes))
        {
            yield return $"The topology names '{name}', which is not a node of the cluster. Check the spelling.";
        }

        string[] unfenced =
            [.. nodes.Where(node => !node.Arbiter && wanted.LevelsOf(node.Name).Length == 0).Select(node => node.Name)];
        if (unfenced.Length > 0 && !wanted.Devices.Values.Any(device => device.Targets!.ListedByDevice))
        {
            yield return $"No device of this file fences {string.Join(", ", unfenced)}.";
        }
    }

    /// <summary>Collects the daemon's answers to dry runs.</summary>
    private sealed class Trial(ClusterFencing cluster, CancellationToken cancellation)
    {
        public List<string> Errors { get; } = [];

        public List<string> Warnings { get; } = [];

        /// <summary>New devices that take over the address or plug of a device that changes or goes.</summary>
        public List<string> Blocked { get; } = [];

        /// <summary>The device as the cluster would store it, with the timeouts that it derives.</summary>
        public async Task<FenceDeviceSpec> StoredAsync(string name, FenceDeviceSpec given, bool mayBeBlocked)
        {
            try
            {
                FenceDeviceChange change = await cluster.TryAsync(name, given, cancellation).ConfigureAwait(false);
                Warnings.AddRange(change.Warnings);
                return change.Device.Device;
            }
            catch (CliException error) when (error.Code == ExitCode.Refused && mayBeBlocked && !given.Disabled)
            {
                // A disabled device is validated alike, except that it is not compared with the others.
                Blocked.Add(name);
                FenceDeviceSpec stored = await StoredAsync(name, given with { Disabled = true }, false).ConfigureAwait(false);
                return stored with { Disabled = false };
            }
            catch (CliException error) when (error.Code == ExitCode.Refused)
            {
                Errors.Add(error.Message);
                return given;
            }
        }

        /// <summary>Validates the writes that the order has added. A topology can't be tried before its devices exist.</summary>
        public async Task TryRestAsync(List<FencingStep> steps, FencingLayout wanted)
        {
            bool hasRoom = cluster.Layout.Devices.Keys.Union(wanted.Devices.Keys).Count() <= FencingLayout.MaxDevices
                && steps.OfType<FencingStep.PutTopology>().All(step => step.Entries.Count <= FencingLayout.MaxEntries
                    && step.Entries.All(entry => entry.Devices.Count <= FencingLayout.MaxDevicesOfALevel));
            if (!hasRoom)
            {
                Errors.Add($"On the way, the cluster would exceed {FencingLayout.MaxDevices} devices, {FencingLayout.MaxEntries} "
                    + $"topology entries or {FencingLayout.MaxDevicesOfALevel} devices in a level. "
                    + "Apply the change in smaller parts.");
            }

            foreach (FencingStep step in steps)
            {
                try
                {
                    await (step switch
                    {
                        FencingStep.ChangeNode change => cluster.TryAsync(change, cancellation),
                        FencingStep.PutDevice put when !wanted.Devices.ContainsKey(put.Name) =>
                            cluster.TryAsync(put.Name, put.Device, cancellation),
                        _ => Task.CompletedTask,
                    }).ConfigureAwait(false);
                }
                catch (CliException error) when (error.Code == ExitCode.Refused)
                {
                    Errors.Add(error.Message);
                }
            }
        }

        public void ThrowIfRefused()
        {
            if (Errors.Count > 0)
            {
                throw new CliException(ExitCode.Refused, $"{string.Join('\n', Errors.Distinct())}\nNothing was changed.");
            }
        }
    }
}
