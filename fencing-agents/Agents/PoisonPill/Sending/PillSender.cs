namespace Cluster.Fencing.PoisonPill;

/// <summary>Leaves one message on one device, and reads it back. Each device on a thread of its own: one that hangs holds up nobody but itself.</summary>
internal sealed class PillSender(string cluster, string sender, Func<string, IBlockDevice> open)
{
    /// <summary>Leaves a message for a life of a node.</summary>
    /// <param name="path">The device.</param>
    /// <param name="devices">How many devices are configured.</param>
    /// <param name="target">The node's name.</param>
    /// <param name="life">The life; 0 for whichever the device names.</param>
    /// <param name="action">What to ask for.</param>
    /// <param name="objection">Asked before anything is written: why it is of no use, in words; null when it is.</param>
    public Task<LeftMessage> LeaveAsync(string path, int devices, string target, ulong life, PillAction action, Func<Superblock, OwnerBlock, string?> objection) =>
        Task.Factory.StartNew(
            () => Leave(path, devices, target, life, action, objection), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private LeftMessage Leave(string path, int devices, string target, ulong life, PillAction action, Func<Superblock, OwnerBlock, string?> objection)
    {
        PillDevice? device = null;
        try
        {
            device = PillDevice.Open(open(path), cluster);
            var left = Leave(device, devices, target, life, action, objection);
            device = left.Device is null ? device : null;
            return left;
        }
        catch (PoisonPillException error)
        {
            return LeftMessage.Failed(FenceFailure.Configuration, error.Message);
        }
        catch (IOException error)
        {
            return LeftMessage.Failed(FenceFailure.Unreachable, error.Message);
        }
        finally
        {
            device?.Dispose();
        }
    }

    private LeftMessage Leave(PillDevice device, int devices, string target, ulong life, PillAction action, Func<Superblock, OwnerBlock, string?> objection)
    {
        var set = device.Superblock;
        if (set.Count != devices)
        {
            return LeftMessage.Failed(
                FenceFailure.Configuration,
                $"{device.Path} is one of {set.Count} devices that were initialised together, but {devices} are configured; name all of them");
        }

        // Of two slots with one name (a node that was removed and added again) the one with this life is meant.
        var owner = device.ReadOwners().Find(each => each.Name == target && each.Life != 0 && (life == 0 || each.Life == life));
        if (owner is null)
        {
            return LeftMessage.Failed(
                FenceFailure.Configuration,
                $"on {device.Path}, the current incarnation of {target} is not registered as watching for pills, so writing one would prove nothing; configure poisonPill and watchdog on {target}");
        }

        if (objection(set, owner) is { } why)
        {
            return LeftMessage.Failed(FenceFailure.Configuration, why);
        }

        // A message that is damaged or half written is nobody's any more.
        var before = device.ReadMessage(owner.Slot);
        var message = new MessageBlock(set.Set, owner.Slot, owner.Life, action, (before?.Sequence ?? owner.Sequence) + 1, Guid.NewGuid(), sender);
        device.WriteMessage(message);

        // The target may have extended its guard until the message was there; see PillWatcher.Announce.
        return device.ReadMessage(owner.Slot) == message && device.ReadOwner(owner.Slot) is { } latest
            ? new LeftMessage(device, latest.Guard > owner.Guard ? latest : owner, message, FenceFailure.None, "")
            : LeftMessage.Failed(FenceFailure.Device, $"{device.Path} does not hold what was written to it; replace it");
    }
}
