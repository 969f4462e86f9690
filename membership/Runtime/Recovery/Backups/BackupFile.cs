using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using Cluster.Linux;
using Cluster.Membership.Protocol;

namespace Cluster.Recovery;

/// <summary>
/// A backup as a file, version 1, little-endian.
/// <code>
///  0  8 bytes  "CLSTRBAK"
///  8  u32  version (1)
/// 12  u32  length of the head
/// 16  head   JSON (BackupHead): readable without any tool
///     state  SavedState (state.proto), as in a snapshot of the log
///     32 bytes  SHA-256 of all before
/// </code>
/// </summary>
/// <remarks>
/// <c>clusterctl backup</c> of 0.8.0 and before fails on a state above its feature level. For it, the whole state is followed by
/// one more <c>feature_level</c> of 0 (<see cref="BackupHead.MasksLevel"/>), and in protobuf the last value counts. Those releases
/// save and verify such a file. They refuse to restore level 0, so they can't drop what they do not know.
/// </remarks>
public static class BackupFile
{
    /// <summary>What a state may have at most; the log takes no greater snapshot.</summary>
    public const long MaxStateBytes = 1024 * 1024 * 1024;

    private const uint Version = 1;
    private const int PrefixBytes = 16;
    private const int MaxHeadBytes = 64 * 1024;
    private const int StepBytes = 128 * 1024;

    private static ReadOnlySpan<byte> Magic => "CLSTRBAK"u8;

    private static ReadOnlySpan<byte> LevelMask => [SavedState.FeatureLevelFieldNumber << 3, 0];

    /// <summary>Writes a backup in steps, so that a slow reader holds up nobody else.</summary>
    /// <exception cref="OperationCanceledException">The token was signalled.</exception>
    /// <exception cref="IOException">It can't be written.</exception>
    public static async Task WriteAsync(Stream target, BackupHead head, ReadOnlyMemory<byte> state, CancellationToken cancellation)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        state = head.MasksLevel ? (byte[])[.. state.Span, .. LevelMask] : state;
        byte[] first = Begin(head with { Bytes = state.Length });
        hash.AppendData(first);
        await target.WriteAsync(first, cancellation).ConfigureAwait(false);
        for (int at = 0; at < state.Length; at += StepBytes)
        {
            ReadOnlyMemory<byte> step = state.Slice(at, Math.Min(StepBytes, state.Length - at));
            hash.AppendData(step.Span);
            await target.WriteAsync(step, cancellation).ConfigureAwait(false);
        }

        await target.WriteAsync(hash.GetHashAndReset(), cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Has a backup written beside its place, makes sure that it is whole, and puts it there: whatever goes wrong, an older one of the same name stays. Only its owner can read it.
    /// </summary>
    /// <param name="path">Its place.</param>
    /// <param name="write">Writes it.</param>
    /// <exception cref="RecoveryException">What was written is no whole backup.</exception>
    /// <exception cref="IOException">It can't be written.</exception>
    public static async Task<Backup> StoreAsync(string path, Func<Stream, Task> write)
    {
        path = Path.GetFullPath(path);
        string unfinished = $"{path}.{Environment.ProcessId}.unfinished";
        try
        {
            var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite };
            FileStream file = new(unfinished, options);
            await using (file.ConfigureAwait(false))
            {
                await write(file).ConfigureAwait(false);
                file.Flush(flushToDisk: true);
            }

            Backup backup = Read(unfinished);
            AtomicFile.Commit(unfinished, path, Durability.ContentAndNameSynced);
            return backup;
        }
        finally
        {
            File.Delete(unfinished);
        }
    }

    /// <summary>Reads a backup and makes sure that it is whole.</summary>
    /// <exception cref="RecoveryException">It is no backup, or damaged.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static Backup Read(string path)
    {
        using FileStream file = BoundedFile.Open(path, FileLimit.Backup);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] prefix = Take(file, PrefixBytes, hash, path);
        if (!prefix.AsSpan().StartsWith(Magic))
        {
            throw new RecoveryException($"{path} is not a cluster backup: its header is wrong. 'clusterctl backup FILE' makes one");
        }

        uint version = BinaryPrimitives.ReadUInt32LittleEndian(prefix.AsSpan(8));
        uint headBytes = BinaryPrimitives.ReadUInt32LittleEndian(prefix.AsSpan(12));
        if (version != Version)
        {
            throw new RecoveryException($"{path} is a backup of version {version}, and this release reads version {Version}: use the release that made it, or a later one");
        }

        BackupHead head = Parse(Take(file, headBytes <= MaxHeadBytes ? (int)headBytes : throw Damaged(path, "its header is invalid"), hash, path), path);
        if (head.Bytes is < 0 or > MaxStateBytes || file.Length != PrefixBytes + headBytes + head.Bytes + SHA256.HashSizeInBytes)
        {
            throw Damaged(path, $"it has {file.Length} bytes, and {PrefixBytes + headBytes + head.Bytes + SHA256.HashSizeInBytes} were written");
        }

        byte[] state = Take(file, (int)head.Bytes, hash, path);
        byte[] digest = hash.GetHashAndReset();
        byte[] written = new byte[digest.Length];
        file.ReadExactly(written);
        int maskBytes = head.MasksLevel && state.AsSpan().EndsWith(LevelMask) ? LevelMask.Length : 0;
        return written.AsSpan().SequenceEqual(digest)
            ? new Backup(head, state.AsMemory(..^maskBytes), digest)
            : throw Damaged(path, "its checksum does not match its contents");
    }

    private static byte[] Begin(BackupHead head)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(head, BackupJson.Default.BackupHead);
        byte[] all = new byte[PrefixBytes + json.Length];
        Magic.CopyTo(all);
        BinaryPrimitives.WriteUInt32LittleEndian(all.AsSpan(8), Version);
        BinaryPrimitives.WriteInt32LittleEndian(all.AsSpan(12), json.Length);
        json.CopyTo(all, PrefixBytes);
        return all;
    }

    private static byte[] Take(FileStream file, int bytes, IncrementalHash hash, string path)
    {
        if (file.Length - file.Position < bytes)
        {
            throw Damaged(path, $"it ends after {file.Length} bytes");
        }

        byte[] taken = new byte[bytes];
        file.ReadExactly(taken);
        hash.AppendData(taken);
        return taken;
    }

    private static BackupHead Parse(byte[] json, string path)
    {
        try
        {
            return JsonSerializer.Deserialize(json, BackupJson.Default.BackupHead) is { Cluster: not null } head ? head : throw Damaged(path, "its header is empty");
        }
        catch (JsonException)
        {
            throw Damaged(path, "its header can't be read");
        }
    }

    private static RecoveryException Damaged(string path, string how) => new($"{path} is damaged: {how}. None of it can be trusted; use another backup");
}
