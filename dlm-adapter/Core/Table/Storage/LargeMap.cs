using System.Diagnostics.CodeAnalysis;

namespace Cluster.Locks;

/// <summary>
/// A dictionary that usually has few entries, but may have millions. The first ones go into a plain dictionary, which is faster
/// but grows in one step, and any others into a <see cref="GradualMap{TKey, TValue}"/>.
/// </summary>
internal sealed class LargeMap<TKey, TValue>(Func<TValue, TKey> keyOf)
    where TKey : struct, IEquatable<TKey>
    where TValue : class
{
    public const int FewEntries = 16_384;

    private readonly Dictionary<TKey, TValue> _few = [];
    private readonly GradualMap<TKey, TValue> _rest = new(keyOf);

    public int Count => _few.Count + _rest.Count;

    /// <summary>Do not change the map meanwhile.</summary>
    public IEnumerable<TValue> Values => _few.Select(each => each.Value).Concat(_rest.Values);

    /// <summary>Misses no value that stays, whatever changes meanwhile. It may repeat one, or return one that has gone.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The order follows from the calls, and not from the hashes.")]
    public IEnumerable<TValue> Walk()
    {
        foreach (TValue value in _few.Values.ToArray())
        {
            yield return value;
        }

        for (int place = _rest.Count - 1; place >= 0; place = Math.Min(place, _rest.Count) - 1)
        {
            yield return _rest.At(place);
        }
    }

    public bool TryGetValue(TKey key, [NotNullWhen(true)] out TValue? value) =>
        _few.TryGetValue(key, out value) || (_rest.Count > 0 && _rest.TryGetValue(key, out value));

    public void Add(TValue value)
    {
        bool isAdded = _rest.Count == 0 && _few.Count < FewEntries
            ? _few.TryAdd(keyOf(value), value)
            : !_few.ContainsKey(keyOf(value)) && _rest.TryAdd(value);
        Invariant.Check(isAdded, "a key is added once");
    }

    /// <summary>False if the key is not here.</summary>
    public bool Remove(TKey key) => _few.Remove(key) || _rest.Remove(key) is not null;

    public void Clear()
    {
        _few.Clear();
        _rest.Clear();
    }
}
