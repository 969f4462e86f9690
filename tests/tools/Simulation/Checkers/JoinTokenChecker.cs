using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>A join token admits as many nodes as it may, none after it was revoked or has expired.</summary>
/// <remarks>
/// A node that commits many entries at once shows them all before what came of any of them: what was issued and revoked before a node was added is told by the log's order, not by
/// the order in which this is called.
/// </remarks>
internal sealed class JoinTokenChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<string, (TokenIssue Issue, ulong IssuedAt, ulong RevokedAt, uint Used)> _tokens = new(StringComparer.Ordinal);
    private readonly SortedDictionary<ulong, (string Token, long AtUnixMs)> _asked = [];

    public override string Rule => "join tokens";

    public override void Committed(Daemon at, in LogEntry entry, bool first)
    {
        if (!first || World.Plan.Fleet.Spares == 0 || entry.Kind != EntryKind.Command)
        {
            return;
        }

        Command command = Command.Parser.ParseFrom(entry.Payload.Span);
        switch (command.KindCase)
        {
            case Command.KindOneofCase.TokenIssue:
                _tokens.TryAdd(command.TokenIssue.Id, (command.TokenIssue, entry.Index.Value, ulong.MaxValue, 0u));
                break;
            case Command.KindOneofCase.TokenRevoke when _tokens.TryGetValue(command.TokenRevoke.Id, out (TokenIssue Issue, ulong IssuedAt, ulong RevokedAt, uint Used) token):
                _tokens[command.TokenRevoke.Id] = token with { RevokedAt = Math.Min(token.RevokedAt, entry.Index.Value) };
                break;
            case Command.KindOneofCase.NodeAdd when command.NodeAdd.Token.Length > 0:
                _asked[entry.Index.Value] = (command.NodeAdd.Token, command.AtUnixMs);
                break;
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first
            || clusterEvent.KindCase != ClusterEvent.KindOneofCase.NodeAdded
            || !_asked.TryGetValue(clusterEvent.Index, out (string Token, long AtUnixMs) asked))
        {
            return;
        }

        string name = clusterEvent.NodeAdded.Name;
        if (!_tokens.TryGetValue(asked.Token, out (TokenIssue Issue, ulong IssuedAt, ulong RevokedAt, uint Used) token) || clusterEvent.Index < token.IssuedAt)
        {
            Fail($"{name} is added with {asked.Token}, which was never issued");
        }

        bool isRevoked = token.RevokedAt < clusterEvent.Index;
        if (isRevoked || asked.AtUnixMs > token.Issue.ExpiresAtUnixMs || (token.Issue.Uses > 0 && token.Used >= token.Issue.Uses))
        {
            Fail($"{name} is added with {asked.Token}, which was used {token.Used} times of {token.Issue.Uses}{(isRevoked ? " and revoked" : "")}");
        }

        _tokens[asked.Token] = token with { Used = token.Used + 1 };
    }
}
