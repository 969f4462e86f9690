using System.Security.Cryptography;
using Cluster.Linux;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// What a lockd leaves beside its socket for the next one: the key of the seals, a <see cref="MemberRecord"/> and a
/// <see cref="GrantFile"/> for each lock space, and a mark for each in which replay is barred. Nothing is synced: no client
/// outlives the machine.
/// </summary>
internal sealed class ReplayFiles(string socketPath, ILogger logger)
{
    private const string RecordSuffix = ".member";
    private const string GrantsSuffix = ".grants";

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

            using FileStream file = CreatePrivate(path);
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

    /// <summary>The records that former lockds have left, by lock space.</summary>
    public Dictionary<string, MemberRecord> LoadRecords()
    {
        Dictionary<string, MemberRecord> records = [];
        string full = Path.GetFullPath(socketPath);
        string[] paths = [];
        Change(full, () => paths = Directory.GetFiles(Path.GetDirectoryName(full)!, $"*{RecordSuffix}"));
        foreach (string path in paths.Where(path => path.StartsWith($"{full}.", StringComparison.Ordinal)))
        {
            Change(path, () =>
            {
                using FileStream file = File.OpenRead(path);
                MemberRecord record = MemberRecord.Read(file);

                // Another socket's name may begin with this one's.
                if (Path.GetFileName(RecordOf(record.Space)) == Path.GetFileName(path))
                {
                    records[record.Space] = record;
                }
            });
        }

        return records;
    }

    /// <summary>Replaces the record as a whole. False: the former one stays.</summary>
    public bool TrySave(MemberRecord record)
    {
        string path = RecordOf(record.Space), draft = AtomicFile.DraftOf(path);
        return Change(path, () =>
        {
            using (FileStream file = CreatePrivate(draft))
            {
                record.Write(file);
            }

            AtomicFile.Commit(draft, path, Durability.Unsynced);
        });
    }

    public void DeleteRecord(string space) => Change(RecordOf(space), () => File.Delete(RecordOf(space)));

    public string[] SpacesWithGrants()
    {
        string prefix = $"{Path.GetFullPath(socketPath)}+";
        string[] paths = [];
        Change(socketPath, () => paths = Directory.GetFiles(Path.GetDirectoryName(prefix)!, $"*{GrantsSuffix}"));
        return
        [
            .. paths.Where(path => path.StartsWith(prefix, StringComparison.Ordinal))
                .Select(path => path[prefix.Length..^GrantsSuffix.Length])
                .Where(space => !space.Contains('+', StringComparison.Ordinal)),
        ];
    }

    /// <summary>Creates the file if there is none. Null if that fails.</summary>
    public GrantFile? OpenGrants(string space)
    {
        try
        {
            return new GrantFile(GrantsOf(space), logger);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplayLog.GrantsNotRecorded(logger, GrantsOf(space), e.Message);
            return null;
        }
    }

    public void DeleteGrants(string space) => Change(GrantsOf(space), () => File.Delete(GrantsOf(space)));

    public static FileStream CreatePrivate(string path)
    {
        File.Delete(path);
        return new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
    }

    private string RecordOf(string space) => $"{socketPath}.{space}{RecordSuffix}";

    // No lock space has a plus in its name, so no other socket's file has this name.
    private string GrantsOf(string space) => $"{socketPath}+{space}{GrantsSuffix}";

    private string MarkOf(string space) => $"{socketPath}.{space}.no-replay";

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
