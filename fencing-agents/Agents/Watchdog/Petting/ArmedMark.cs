using Cluster.Linux;

namespace Cluster.Fencing.Watchdog;

/// <summary>
/// A file that stands while the watchdog is armed. A clusterd that was killed leaves it behind, and its watchdog ticking: others may be waiting for this machine to be reset, and what
/// the former clusterd let lock managers hold may still run here. Another clusterd must not pet that watchdog before the machine has booted anew.
/// </summary>
/// <param name="path">The file.</param>
/// <param name="bootId">Identifies the boot of this machine.</param>
public sealed class ArmedMark(string path, string bootId)
{
    private string HandOverPath => path + ".handed-over";

    /// <summary>Lets the next clusterd on this boot open the armed watchdog, once. See <see cref="WatchdogKeeper.HandOver"/>.</summary>
    /// <param name="incarnation">What the watchdog guards.</param>
    /// <param name="settings">Describes the guard; the next daemon must have the same.</param>
    /// <param name="timeout">The device's timeout, if it differs from the configured one.</param>
    /// <returns>False if it can't be written.</returns>
    public bool HandOver(ulong incarnation, string settings, TimeSpan? timeout = null)
    {
        string[] tuned = timeout is { } present ? [$"{(int)present.TotalSeconds}"] : [];
        return BestEffort.Change(() => File.WriteAllLines(HandOverPath, [bootId, settings, $"{incarnation}", .. tuned]));
    }

    /// <summary>Uses up what <see cref="HandOver"/> left. To be called before the watchdog is opened.</summary>
    /// <returns>The incarnation that the watchdog guards; 0 if none was handed over on this boot with these settings.</returns>
    public ulong TakeOver(string settings, out TimeSpan? timeout)
    {
        var lines = BestEffort.Read(() =>
        {
            string[] read = File.Exists(HandOverPath) ? BoundedFile.ReadLines(HandOverPath, FileLimit.Record) : [];
            File.Delete(HandOverPath);
            return read;
        });
        timeout = lines is [_, _, _, var tuned] && int.TryParse(tuned, out var seconds) ? TimeSpan.FromSeconds(seconds) : null;
        return lines is [var boot, var guard, var number, ..] && (boot, guard) == (bootId, settings)
            && ulong.TryParse(number, out var incarnation) ? incarnation : 0;
    }

    /// <summary>Leaves the mark. To be called before the watchdog is opened.</summary>
    /// <exception cref="WatchdogException">A former clusterd left one in this boot, or it can't be written.</exception>
    public void Leave()
    {
        try
        {
            if (File.Exists(path) && BoundedFile.ReadText(path, FileLimit.Record).Trim() == bootId)
            {
                throw new WatchdogException(
                    $"the previous clusterd exited without disarming its watchdog, and the machine has not rebooted since ({path}): it is about to be reset, and the other nodes may count "
                    + "on that; wait for it. If it does not come, the watchdog does not work: reset the machine by hand");
            }

            // Not synced: it is to outlive the process, and after the end of the machine it says nothing any more.
            AtomicFile.Write(path, bootId + "\n", Durability.Unsynced);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new WatchdogException($"can't record that the watchdog is armed: {error.Message}; check that clusterd may write {path}", error);
        }
    }

    /// <summary>Takes it away. To be called after the watchdog was disarmed.</summary>
    /// <remarks>If it stays, the next clusterd says so; better than one that pets what it must not.</remarks>
    public void Remove() => BestEffort.Change(() => File.Delete(path));
}
