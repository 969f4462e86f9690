using System.Collections.Concurrent;
using System.Globalization;
using Cluster.Membership;

namespace Cluster.Runtime;

/// <summary>
/// The later foundings of the cluster that this node has refused because it had long had a quorum when it met them. Kept in the data folder: what did not end a healthy node must not end it in its
/// next weak moment either. Safe for use from any thread.
/// </summary>
internal sealed class RefusedFoundings
{
    private const string FileName = "refused-foundings";

    private readonly string _path;
    private readonly HashSet<ulong> _before;
    private readonly ConcurrentDictionary<ulong, string> _met = [];
    private readonly Lock _saving = new();

    /// <summary>Reads those that the node's former lives refused.</summary>
    /// <param name="directory">The data folder.</param>
    /// <exception cref="InvalidOperationException">The file can't be understood.</exception>
    public RefusedFoundings(string directory)
    {
        _path = Path.Combine(directory, FileName);
        _before = File.Exists(_path) ? [.. BoundedFile.ReadLines(_path, FileLimit.Record).Select(Parse)] : [];
    }

    /// <summary>Whether one was refused, in this life or before.</summary>
    public bool Contains(Founding founding) => _before.Contains(founding.Value) || _met.ContainsKey(founding.Value);

    /// <summary>Refuses one from now on.</summary>
    /// <returns>True the first time in this life: it is to be told of, and <see cref="Save"/> to be called.</returns>
    public bool Refuse(Founding founding) => _met.TryAdd(founding.Value, "");

    /// <summary>Returns when the next life of the node will know them.</summary>
    /// <exception cref="IOException">They can't be written.</exception>
    public void Save()
    {
        lock (_saving)
        {
            string[] lines = [.. _before.Union(_met.Keys).Order().Select(value => string.Create(CultureInfo.InvariantCulture, $"{value}\n"))];
            DataDirectory.WriteDurably(_path, string.Concat(lines));
        }
    }

    private ulong Parse(string line) => ulong.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out ulong value)
        ? value
        : throw new InvalidOperationException(
            $"{_path} has a line '{line}' that is not a recovery number; remove the line, after you have stopped any other cluster that was recovered or restored from this one's data");
}
