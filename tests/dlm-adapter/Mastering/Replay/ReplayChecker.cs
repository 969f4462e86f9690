namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>Judges a run by what the users rely on, whatever their lockds know.</summary>
internal sealed class ReplayChecker
{
    private readonly List<ReplayUser.Wish> _wishes = [];
    private readonly Dictionary<string, FencingToken> _tokens = [];
    private readonly Dictionary<string, byte> _values = [];
    private byte _lastValue;

    public List<string> Violations { get; } = [];

    /// <summary>How often each case of interest has happened.</summary>
    public Dictionary<string, int> Seen { get; } = [];

    public void Count(string what) => Seen[what] = Seen.GetValueOrDefault(what) + 1;

    public void Add(ReplayUser.Wish wish) => _wishes.Add(wish);

    public void Remove(ReplayUser.Wish wish) => _wishes.Remove(wish);

    /// <summary>The first byte of a new value, which an exclusive holder is about to write. Never zero.</summary>
    public byte Write(string path) => _values[path] = _lastValue = (byte)((_lastValue % 255) + 1);

    public void CheckExclusion(ReplayUser.Wish wish)
    {
        Violations.AddRange(_wishes
            .Where(other => other != wish && other.Path == wish.Path)
            .Where(other => !LockCompatibility.AreCompatible(other.Relied, wish.Relied))
            .Select(other => $"S8: {wish.Path} is held in {wish.Relied} and in {other.Relied}"));
    }

    public void CheckToken(string path, FencingToken token)
    {
        if (token <= _tokens.GetValueOrDefault(path))
        {
            Violations.Add($"S6: {path} was granted with {token} after {_tokens[path]}");
        }

        _tokens[path] = token;
    }

    /// <summary>A valid value is the last one written, or zeros because the resource had no lock in between.</summary>
    public void CheckValue(string path, byte read)
    {
        if (read != 0 && read != _values.GetValueOrDefault(path))
        {
            Violations.Add($"value: {path} has {read}, not {_values.GetValueOrDefault(path)}");
        }
    }
}
