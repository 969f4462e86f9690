using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Keeps the generations, and so the fencing tokens, of forgotten groups growing (S6), in bounded space. A name has a tombstone
/// with its last generation, or else continues above a floor that all names share.
/// </summary>
/// <remarks>
/// A token has 22 bits for the generation. With the floor alone, one busy group would use them up for every name, and would
/// lift the floor beyond what a restore leaves out. So only a full table raises the floor, and only to its median.
/// </remarks>
internal sealed class ForgottenGroups
{
    public const int MaxTombstones = 4096;

    private readonly SortedDictionary<string, SavedGroup> _tombstones = new(StringComparer.Ordinal);
    private ulong _floor;

    /// <summary>The empty group as it was forgotten, while it has a tombstone. Its kind still protects its name.</summary>
    public GroupRecord? Find(string name) => _tombstones.GetValueOrDefault(name) is { } kept ? SavedForms.ToGroup(kept) : null;

    public void Add(GroupRecord group)
    {
        SavedGroup tombstone = new() { Name = group.Name, Generation = group.Generation.Value, Kind = group.Kind };
        tombstone.Unrecovered.AddRange(group.Unrecovered.Select(SavedForms.Of));
        _tombstones.Add(group.Name, tombstone);
        if (_tombstones.Count <= MaxTombstones)
        {
            return;
        }

        _floor = Math.Max(_floor, _tombstones.Values.Select(each => each.Generation).Order().ElementAt(MaxTombstones / 2));

        // The floor stands in for a generation, but not for failures.
        static int Failures(SavedGroup each) => each.Unrecovered.Count(member => member.Departure != DepartureCause.Left);
        bool sparesFailures = _tombstones.Values.Sum(Failures) <= MaxTombstones / 4;
        foreach (SavedGroup covered in _tombstones.Values
            .Where(each => each.Generation <= _floor && !(sparesFailures && Failures(each) > 0)).ToArray())
        {
            _tombstones.Remove(covered.Name);
        }
    }

    /// <summary>For a name that comes into use: a generation that it has never exceeded.</summary>
    public ulong Take(string name)
    {
        ulong generation = _tombstones.GetValueOrDefault(name)?.Generation ?? _floor;
        _tombstones.Remove(name);
        return generation;
    }

    /// <summary>The last fields of a saved state.</summary>
    public SavedState Save() => new() { ForgottenGroups = { _tombstones.Values }, GenerationFloor = _floor };

    public void Restore(SavedState saved)
    {
        _floor = saved.GenerationFloor;
        _tombstones.Clear();
        foreach (SavedGroup group in saved.ForgottenGroups)
        {
            _tombstones.Add(group.Name, group);
        }
    }
}
