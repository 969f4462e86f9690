using System.Globalization;

namespace Cluster.Benchmarks.Torture;

/// <summary>
/// Checks the lines that all machines of a round append to one file. Only their order counts, so no clock is trusted.
/// </summary>
public sealed class Journal
{
    public const string Service = "service";

    private readonly Dictionary<string, (string Machine, string Grant, ulong Token)> _holders = [];
    private readonly HashSet<string> _grants = [];
    private readonly Dictionary<string, int> _first = [];
    private readonly Dictionary<string, int> _latest = [];
    private readonly Dictionary<string, string> _idle = [];
    private readonly Dictionary<string, int> _grantedAt = [];
    private readonly Dictionary<(string Machine, string Name), (string Request, int Since)> _waits = [];

    /// <summary>The number of lines so far.</summary>
    public int Position { get; private set; }

    /// <summary>The position at which the first fault struck.</summary>
    public int? FirstFault { get; private set; }

    public int Grants => _grants.Count;

    /// <summary>Identifies the copy of the service that was started last.</summary>
    public string? ServiceCopy => _holders.GetValueOrDefault(Service).Grant;

    /// <summary>The first case of two holders, or of a token out of order.</summary>
    public string? Violation { get; private set; }

    public bool ServiceRanTwice { get; private set; }

    /// <summary>The first use on a machine that a command had reported as idle.</summary>
    public string? FalseAnswer { get; private set; }

    /// <summary>Whether a machine has written a word, or "use NAME", after a position.</summary>
    public bool Has(string machine, string what, int after = 0) => _latest.GetValueOrDefault($"{machine} {what}") > after;

    /// <summary>Whether a machine was fenced, and not since another first wrote a word.</summary>
    public bool WasFencedBefore(string machine, string other, string what) =>
        Has(machine, "fenced") && !Has(machine, "fenced", _first.GetValueOrDefault($"{other} {what}", int.MaxValue));

    /// <summary>
    /// A name for which a machine has recorded a long wait after a position. With <paramref name="isOvertaken"/>, one that has
    /// been granted exclusively since that wait was first recorded; otherwise one that has not.
    /// </summary>
    public string? Awaited(string machine, int after, bool isOvertaken) => _waits
        .Where(wait => wait.Key.Machine == machine && Has(machine, $"waits {wait.Key.Name}", after))
        .Where(wait => _grantedAt.GetValueOrDefault(wait.Key.Name) > wait.Value.Since == isOvertaken)
        .Select(wait => wait.Key.Name).FirstOrDefault();

    /// <exception cref="InvalidOperationException">No machine writes such a line.</exception>
    public void Add(string line)
    {
        string[] words = line.Split(' ');
        string machine = words[0];
        string key = string.Join(' ', words.Take(3));
        _latest[key] = ++Position;
        _first.TryAdd(key, Position);
        switch (words[1..])
        {
            case ["use", Service, string copy]:
                Use(machine, Service, copy, 0);
                break;
            case ["use", string name, string grant, string token]:
                Use(machine, name, grant, ulong.Parse(token, CultureInfo.InvariantCulture));
                break;
            case ["clash", string name]:
                Clash(name, $"{machine} got the lock {name} while its former holder lived and had not released it");
                break;
            case ["waits", string name, string request]:
                if (_waits.GetValueOrDefault((machine, name)).Request != request)
                {
                    _waits[(machine, name)] = (request, Position);
                }

                break;
            case ["idle", string command]:
                _idle[machine] = command;
                break;
            case ["boot" or "resumed"]:
                _idle.Remove(machine);
                break;
            case ["struck"]:
                FirstFault ??= Position;
                break;
            case ["granted" or "refused" or "fenced" or "announced" or "warm"]:
                break;
            default:
                throw new InvalidOperationException($"line {Position} of the journal is not understood: {line}");
        }
    }

    private void Use(string machine, string name, string grant, ulong token)
    {
        if (_idle.TryGetValue(machine, out string? command))
        {
            FalseAnswer ??= $"{command} succeeded, and {machine} still used '{name}'";
        }

        bool wasHeld = _holders.TryGetValue(name, out (string Machine, string Grant, ulong Token) last);
        if (_grants.Add(grant))
        {
            _holders[name] = (machine, grant, token);
            _grantedAt[name] = Position;
            if (wasHeld && name != Service && token <= last.Token)
            {
                Violation ??= $"token-order: {machine} got the lock {name} with the token {token}, after {last.Token}";
            }
        }
        else if (grant != last.Grant)
        {
            Clash(name, $"{machine} used the lock {name} after {last.Machine} had got it");
        }
    }

    private void Clash(string name, string text)
    {
        ServiceRanTwice |= name == Service;
        Violation ??= name == Service ? null : $"two-holders: {text}";
    }
}
