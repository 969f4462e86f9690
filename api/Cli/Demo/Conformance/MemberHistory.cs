using System.Globalization;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>
/// Judges the lines that the programs and the kit have appended to one file. Only their order counts, so no verdict depends on a
/// clock. A program prints <c>NODE begin RESOURCE TOKEN</c>, <c>NODE end RESOURCE</c> and <c>NODE recovered NODE</c>; the kit
/// adds <c># NODE MARK</c>.
/// </summary>
/// <param name="nodes">The nodes' names. Lines that begin with none are ignored.</param>
/// <param name="needsRecovery">Whether what a failed member has used must be recovered before its next use.</param>
internal sealed class MemberHistory(IEnumerable<string> nodes, bool needsRecovery)
{
    /// <summary>The node's program is started.</summary>
    public const string Started = "started";

    /// <summary>It will never run again.</summary>
    public const string Dead = "dead";

    /// <summary>It does not answer, but may go on at any moment.</summary>
    public const string Silent = "silent";

    /// <summary>Its node's lease has certainly expired.</summary>
    public const string WithoutLease = "without-lease";

    /// <summary>Its silence is over.</summary>
    public const string Resumed = "resumed";

    private readonly Dictionary<string, Run> _runs = nodes.ToDictionary(node => node, node => new Run(node));
    private readonly Dictionary<string, (Run User, ulong Token)> _lastUse = [];
    private readonly List<Run> _unrecovered = [];
    private int _line;

    /// <summary>How many steps of work have ended.</summary>
    public int Steps { get; private set; }

    /// <summary>How many have begun.</summary>
    public int Begun { get; private set; }

    /// <summary>The node that has begun the latest step.</summary>
    public string? Active { get; private set; }

    /// <exception cref="BrokenDutyException">This line shows that a duty is broken.</exception>
    public void Take(string line)
    {
        _line++;
        switch (line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            case ["#", string node, string mark] when _runs.TryGetValue(node, out Run? run):
                Mark(run, mark);
                break;
            case [string node, "begin" or "end" or "recovered", ..] words when _runs.TryGetValue(node, out Run? run):
                Act(run, words[1..]);
                break;
        }
    }

    private void Mark(Run run, string mark)
    {
        switch (mark)
        {
            case Started:
                _runs[run.Node] = new Run(run.Node);
                break;
            case Dead:
                run.IsSilent = false;
                _unrecovered.Add(run);
                break;
            case Silent:
                run.IsSilent = true;
                break;
            case WithoutLease:
                run.BegunWithoutLease = [];
                break;
            case Resumed:
                (run.IsSilent, run.BegunWithoutLease) = (false, null);
                break;
        }
    }

    private void Act(Run run, string[] words)
    {
        switch (words)
        {
            case ["begin", string resource, string text] when ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong token):
                Begin(run, resource, token);
                break;
            case ["end", string resource] when run.Open.Remove(resource, out string? intruder):
                Require(intruder is null, "exclusion", $"{run.Node} was still using {resource} when {intruder}");
                Steps++;
                break;
            case ["recovered", string node] when _runs.TryGetValue(node, out Run? gone):
                Require(!gone.IsSilent, "evidence", $"{run.Node} recovered {node}, which is not proven stopped");
                _unrecovered.RemoveAll(each => each.Node == node);
                break;
            default:
                Require(false, "history", "expected 'begin RESOURCE TOKEN', its 'end RESOURCE', or 'recovered NODE'");
                break;
        }
    }

    private void Begin(Run run, string resource, ulong token)
    {
        // One step may have passed its check just in time.
        Require(run.BegunWithoutLease?.Add(resource) != false, "lease", $"{run.Node} goes on using {resource} without a lease");

        // One that has exited never ends its step, so only its later 'end' proves an overlap.
        foreach (Run other in _runs.Values.Where(each => each != run && each.Open.ContainsKey(resource)))
        {
            Require(!other.IsSilent, "evidence", $"{run.Node} took {resource} from {other.Node}, which is not proven stopped");
            other.Open[resource] ??= $"{run.Node} began to use it in line {_line}";
        }

        if (_lastUse.TryGetValue(resource, out (Run User, ulong Token) last))
        {
            Require(token >= last.Token, "tokens", $"{run.Node} uses {resource} with token {token}, after {last.Token}");
            Require(
                last.User == run || token > last.Token,
                "tokens",
                $"{run.Node} uses {resource} with token {token}, which its former user on {last.User.Node} had too");
            Require(
                !needsRecovery || last.User == run || !_unrecovered.Contains(last.User),
                "recovery",
                $"{run.Node} uses {resource}, but no member has recovered its former user on {last.User.Node}");
        }

        (_lastUse[resource], run.Open[resource], Active) = ((run, token), null, run.Node);
        Begun++;
    }

    private void Require(bool isKept, string duty, string what)
    {
        if (!isKept)
        {
            throw new BrokenDutyException(duty, $"{what} (line {_line} of the history)");
        }
    }

    /// <summary>One start of a node's program.</summary>
    private sealed class Run(string node)
    {
        public string Node => node;

        /// <summary>The resources that it uses now, each with the first other user since it began.</summary>
        public Dictionary<string, string?> Open { get; } = [];

        public bool IsSilent { get; set; }

        public HashSet<string>? BegunWithoutLease { get; set; }
    }
}
