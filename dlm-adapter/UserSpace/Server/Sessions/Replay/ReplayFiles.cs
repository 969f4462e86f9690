using System.Security.Cryptography;
using Cluster.Linux;
using Cluster.Locks.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Reads and writes what a lockd leaves for the next one: the key of the seals, a <see cref="MemberRecord"/> and a
/// <see cref="GrantFile"/> for each lock space, and a mark for each in which replay is barred. A failure is logged.
/// </summary>
internal sealed class ReplayFiles(string socketPath, ILogger logger)
{
    private readonly SocketFiles _files = new(socketPath);

    /// <summary>Reads the key, or makes and stores one.</summary>
    public byte[] LoadKey()
    {
        string path = _files.KeyPath;
        byte[] key = RandomNumberGenerator.GetBytes(LockSeals.KeyBytes);
        Change(path, () =>
        {
            if (File.Exists(path) && File.ReadAllBytes(path) is { Length: LockSeals.KeyBytes } stored)
            {
                key = stored;
                return;
            }

            using FileStream file = SocketFiles.CreatePrivate(path);
            file.Write(key);
        });
        return key;
    }

    public bool IsBarred(string space) => _files.Exists(SpaceFile.Barred, space);

    public void SetBarred(string space, bool isBarred) =>
        Change(_files.PathOf(SpaceFile.Barred, space), () => _files.Mark(SpaceFile.Barred, space, isBarred));

    /// <summary>The records that former lockds have left, by lock space.</summary>
    public Dictionary<string, MemberRecord> LoadRecords()
    {
        Dictionary<string, MemberRecord> records = [];
        foreach (string space in SpacesWith(SpaceFile.Member))
        {
            string path = _files.PathOf(SpaceFile.Member, space);
            Change(path, () =>
            {
                using FileStream file = File.OpenRead(path);
                MemberRecord record = MemberRecordCodec.Read(file);
                if (record.Space == space) // Else it is another socket's.
                {
                    records[space] = record;
                }
            });
        }

        return records;
    }

    /// <summary>Replaces the record as a whole. False: there is none, because an outdated one would give orphans away.</summary>
    public bool TrySave(MemberRecord record)
    {
        string path = _files.PathOf(SpaceFile.Member, record.Space), draft = AtomicFile.DraftOf(path);
        if (Change(path, Replace) || (File.Exists(path) && Change(path, Overwrite)))
        {
            return true;
        }

        Delete(SpaceFile.Member, record.Space);
        return false;

        void Replace()
        {
            using (FileStream file = SocketFiles.CreatePrivate(draft))
            {
                record.Write(file);
            }

            AtomicFile.Commit(draft, path, Durability.Unsynced);
        }

        // A full file system still has the blocks of the former record. What stays behind the new one is never read.
        void Overwrite()
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.Write);
            record.Write(file);
        }
    }

    public void Delete(SpaceFile kind, string space) => Change(_files.PathOf(kind, space), () => _files.Delete(kind, space));

    public string[] SpacesWith(SpaceFile kind)
    {
        string[] spaces = [];
        Change(_files.Socket, () => spaces = _files.SpacesWith(kind));
        return spaces;
    }

    /// <summary>Creates the file if there is none. Null if that fails.</summary>
    public GrantFile? OpenGrants(string space)
    {
        string path = _files.PathOf(SpaceFile.Grants, space);
        try
        {
            return new GrantFile(path, logger);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplayLog.GrantsNotRecorded(logger, path, e.Message);
            return null;
        }
    }

    private bool Change(string path, Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or FormatException)
        {
            ReplayLog.FileFailed(logger, path, e.Message);
            return false;
        }
    }
}
