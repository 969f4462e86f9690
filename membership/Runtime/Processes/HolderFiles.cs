using System.Globalization;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;

namespace Cluster.Runtime.Processes;

/// <summary>
/// The holders of this node's members, for the daemon's next start on the same boot. Each is one file, empty unless it is
/// evicted, named
/// <c>MEMBER-PID-START-UID-GID-ACTION-TIMEOUT</c>, in a folder named after the boot. Nothing is synced: the end of a process
/// loses no file, and whatever loses the page cache also ends the holders. A holder that lingers has <c>-LINGER</c> appended,
/// and one with an heir <c>-LINGER-PID-START</c>. One with an origin ends in <c>+ORIGIN</c>. A file of the same name in
/// the subfolder <c>idle</c>, which releases before 0.9.0 ignore, names its <see cref="IdleMark"/>.
/// </summary>
internal sealed class HolderFiles(string dataDirectory, string bootId)
{
    private static readonly FileLimit s_marks = new("a file of idle marks", 1024 * 1024);

    private readonly string _root = Path.Combine(dataDirectory, "holders");
    private readonly string _boot = "boot-" + Uri.EscapeDataString(bootId);

    /// <summary>Returns the holders of this boot, and deletes those of others.</summary>
    /// <exception cref="InvalidOperationException">A file's name makes no sense.</exception>
    public List<Holder> Load()
    {
        List<Holder> holders = [];
        foreach (string folder in Directory.Exists(_root) ? Directory.GetDirectories(_root) : [])
        {
            if (Path.GetFileName(folder) == _boot)
            {
                holders.AddRange(Directory.GetFiles(folder).Select(Parse));
            }
            else
            {
                Directory.Delete(folder, recursive: true);
            }
        }

        return holders;
    }

    public void Write(Holder holder)
    {
        Directory.CreateDirectory(Path.Combine(_root, _boot));
        File.WriteAllBytes(PathOf(holder), []);
    }

    /// <summary>Records that its timeout has begun; <see cref="Write"/> undoes that.</summary>
    public void MarkEvicted(Holder holder) => BestEffort.Change(() =>
    {
        // If this fails, the next daemon only waits for it.
        using FileStream file = File.Open(PathOf(holder), FileMode.Open, FileAccess.Write);
        file.SetLength(1);
    });

    public bool IsEvicted(Holder holder) => new FileInfo(PathOf(holder)) is { Exists: true, Length: > 0 };

    public void Delete(Holder holder)
    {
        File.Delete(PathOf(holder));
        if (File.Exists(MarkPathOf(holder)))
        {
            File.Delete(MarkPathOf(holder));
        }
    }

    public bool TryWriteMark(Holder holder, IdleMark mark) => BestEffort.Read(() =>
    {
        Directory.CreateDirectory(Path.GetDirectoryName(MarkPathOf(holder))!);
        File.WriteAllText(MarkPathOf(holder), $"{mark.Offset} {mark.Nonce} {mark.Path}");
        return true;
    });

    /// <summary>Whether it has a mark that is set. What can't be read is not set.</summary>
    public bool IsIdle(Holder holder) => File.Exists(MarkPathOf(holder))
        && BestEffort.ReadText(MarkPathOf(holder))?.Split(' ', 3) is [string at, string number, string path]
        && uint.TryParse(at, CultureInfo.InvariantCulture, out uint offset)
        && ulong.TryParse(number, CultureInfo.InvariantCulture, out ulong nonce)
        && IsSet(new IdleMark(path, offset, nonce));

    public static bool IsSet(IdleMark mark)
    {
        try
        {
            using FileStream file = BoundedFile.Open(mark.Path, s_marks);
            Span<byte> word = stackalloc byte[sizeof(ulong)];
            return file.Length > mark.Offset
                && RandomAccess.Read(file.SafeFileHandle, word, mark.Offset) == word.Length
                && BitConverter.ToUInt64(word) == mark.Stamp;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return false;
        }
    }

    private string MarkPathOf(Holder holder) => Path.Combine(_root, _boot, "idle", Path.GetFileName(PathOf(holder)));

    private static Holder Parse(string path)
    {
        try
        {
            string[] name = Path.GetFileName(path).Split('+', 2);
            ulong[] parts = [.. name[0].Split('-').Select(part => ulong.Parse(part, CultureInfo.InvariantCulture))];
            var policy = new HolderPolicy((LateHolder)parts[5], TimeSpan.FromMilliseconds((long)parts[6]));
            var process = new ProcessIdentity((int)parts[1], parts[2]);
            return new Holder(new MemberId(parts[0]), process, (uint)parts[3], (uint)parts[4], policy)
            {
                Linger = TimeSpan.FromMilliseconds((long)parts.ElementAtOrDefault(7)),
                Heir = parts.Length > 8 ? new ProcessIdentity((int)parts[8], parts[9]) : null,
                Origin = new MemberId(name.Length > 1 ? ulong.Parse(name[1], CultureInfo.InvariantCulture) : 0),
            };
        }
        catch (Exception e) when (e is FormatException or OverflowException or IndexOutOfRangeException)
        {
            throw new InvalidOperationException($"{path} was not written by clusterd; move it out of the data folder", e);
        }
    }

    private string PathOf(Holder holder) => Path.Combine(_root, _boot, string.Create(
        CultureInfo.InvariantCulture,
        $"{holder.Member.Value}-{holder.Process.Id}-{holder.Process.StartTicks}-{holder.User}-{holder.Group}-"
        + $"{(int)holder.Policy.Action}-{(long)holder.Policy.Timeout.TotalMilliseconds}"
        + $"{(holder.Linger > TimeSpan.Zero || holder.Heir is not null ? $"-{(long)holder.Linger.TotalMilliseconds}" : "")}"
        + $"{(holder.Heir is { } heir ? $"-{heir.Id}-{heir.StartTicks}" : "")}"
        + $"{(holder.Origin.Value != 0 ? $"+{holder.Origin.Value}" : "")}"));
}
