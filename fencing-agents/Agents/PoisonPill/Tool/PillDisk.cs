namespace Cluster.Fencing.PoisonPill;

/// <summary>What people do with poison-pill devices by hand, without a daemon.</summary>
public static class PillDisk
{
    /// <summary>For how many nodes there is room if nothing else is said.</summary>
    public const int DefaultSlots = 64;

    /// <summary>For how long a node may read no majority of the devices if nothing else is said.</summary>
    public static readonly TimeSpan DefaultReadTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Makes devices ready, as one set, and erases what is on them.</summary>
    /// <param name="paths">One to three.</param>
    /// <param name="cluster">Whose they are to be; at most 64 characters.</param>
    /// <param name="slots">For how many nodes, 1 to 1024.</param>
    /// <param name="readTimeout">For how long a node may read no majority of them; 1 s to 1 min.</param>
    /// <param name="force">Also if they are such devices already.</param>
    /// <returns>What tells this set from all others.</returns>
    /// <exception cref="PoisonPillException">Something is wrong; nothing was written unless it says so.</exception>
    /// <exception cref="IOException">A device can't be opened or written.</exception>
    public static Guid Initialise(IReadOnlyList<string> paths, string cluster, int slots, TimeSpan readTimeout, bool force)
    {
        Check(paths, cluster, slots, readTimeout);
        var devices = new List<DirectDevice>();
        try
        {
            foreach (var path in paths)
            {
                devices.Add(DirectDevice.Open(path));
                if (!force && PillDevice.FindSuperblock(devices[^1])?.Cluster is { } former)
                {
                    throw new PoisonPillException(
                        $"{path} is a poison-pill device of the cluster '{former}' already; use --force to erase it, when none of its nodes runs");
                }
            }

            var small = devices.Find(device => device.Blocks < DiskLayout.Blocks(slots));
            if (small is not null)
            {
                throw new PoisonPillException($"{small.Path} is too small: {slots} nodes need {DiskLayout.Blocks(slots) * DiskLayout.BlockBytes / 1024} KiB; use a larger device, or fewer slots");
            }

            var set = Guid.NewGuid();
            for (var at = 0; at < devices.Count; at++)
            {
                PillDevice.Initialise(devices[at], new Superblock(cluster, set, at + 1, devices.Count, slots, readTimeout));
            }

            return set;
        }
        finally
        {
            devices.ForEach(device => device.Dispose());
        }
    }

    /// <summary>Reads a device, and changes nothing on it.</summary>
    /// <exception cref="PoisonPillException">It is no such device, or damaged.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static PillDiskReport Inspect(string path)
    {
        using var device = PillDevice.Open(DirectDevice.Open(path, writable: false), cluster: null);
        var slots = new List<PillSlotReport>();
        for (var slot = 1; slot <= device.Superblock.Slots; slot++)
        {
            var owner = device.ReadOwner(slot);
            var message = device.ReadMessage(slot);
            slots.Add(new PillSlotReport(
                slot,
                owner is null,
                owner?.Name ?? "",
                owner?.Life ?? 0,
                owner?.Guard ?? TimeSpan.Zero,
                owner?.Sequence ?? 0,
                message is null,
                message?.Action ?? PillAction.None,
                message?.Life ?? 0,
                message?.Sequence ?? 0,
                message?.Sender ?? ""));
        }

        var found = device.Superblock;
        return new PillDiskReport(path, found.Cluster, found.Set, found.Index, found.Count, found.ReadTimeout, slots);
    }

    /// <summary>Leaves a message for the present life of a node, on each of the devices.</summary>
    /// <param name="paths">All devices of the set.</param>
    /// <param name="node">The node's name.</param>
    /// <param name="action">What to ask for.</param>
    /// <param name="sender">Who leaves it.</param>
    /// <returns>For each device: why it could not be left; empty when it was.</returns>
    public static async Task<IReadOnlyList<(string Path, string Trouble)>> LeaveAsync(IReadOnlyList<string> paths, string node, PillAction action, string sender)
    {
        var results = new List<(string, string)>();
        foreach (var path in paths)
        {
            string cluster;
            try
            {
                cluster = Inspect(path).Cluster;
            }
            catch (Exception error) when (error is IOException or PoisonPillException)
            {
                results.Add((path, error.Message));
                continue;
            }

            var left = await new PillSender(cluster, sender, static at => DirectDevice.Open(at))
                .LeaveAsync(path, paths.Count, node, life: 0, action, static (_, _) => null).ConfigureAwait(false);
            left.Device?.Dispose();
            results.Add((path, left.Trouble));
        }

        return results;
    }

    private static void Check(IReadOnlyList<string> paths, string cluster, int slots, TimeSpan readTimeout)
    {
        if (paths.Count is < 1 or > 3 || paths.Distinct(StringComparer.Ordinal).Count() != paths.Count)
        {
            throw new PoisonPillException($"{paths.Count} devices were named; name one to three different ones, all at once: they are one set");
        }

        if (cluster.Length is 0 or > 64)
        {
            throw new PoisonPillException("a cluster's id has 1 to 64 characters; name the cluster as in its configuration");
        }

        if (slots is < 1 or > DiskLayout.MostSlots)
        {
            throw new PoisonPillException($"{slots} slots were asked for; choose 1 to {DiskLayout.MostSlots}, at least the highest node number");
        }

        if (readTimeout < TimeSpan.FromSeconds(1) || readTimeout > TimeSpan.FromMinutes(1))
        {
            throw new PoisonPillException("the read timeout is from 1s to 1m");
        }
    }
}
