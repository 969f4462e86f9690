using System.Security.Cryptography;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// What a lockd leaves beside its socket for the next one: the key of the seals, and a mark for each lock space in which replay
/// is barred. Nothing is synced: no client outlives the machine.
/// </summary>
internal sealed class ReplayFiles(string socketPath, ILogger logger)
{
    /// <summary>Reads the key, or makes and stores one.</summary>
    public byte[] LoadKey()
    {
        string path = $"{socketPath}.key";
        byte[] key = RandomNumberGenerator.GetBytes(LockSeals.KeyBytes);
        Change(path, () =>
        {
            if (File.Exists(path) && File.ReadAllBytes(path) is { Length: LockSeals.KeyBytes } stored)
            {
                key = stored;
                return;
            }

            File.Delete(path);
            FileStreamOptions secret = new()
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            };
            using FileStream file = new(path, secret);
            file.Write(key);
        });
        return key;
    }

    public bool IsBarred(string space) => File.Exists(MarkOf(space));

    public void SetBarred(string space, bool isBarred)
    {
        string path = MarkOf(space);
        Change(path, isBarred ? () => File.WriteAllText(path, "") : () => File.Delete(path));
    }

    private string MarkOf(string space) => $"{socketPath}.{space}.no-replay";

    private void Change(string path, Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplayLog.FileFailed(logger, path, e.Message);
        }
    }
}
