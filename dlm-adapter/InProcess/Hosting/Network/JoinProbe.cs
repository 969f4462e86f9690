using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Transport;

namespace Cluster.Locks.Hosting;

/// <summary>
/// A joiner's admission question: can you reach me? Each member connects before the join is proposed, so a wrong address or a
/// firewall refuses the joiner instead of stopping the group. A daemon that can't reach a member puts the same question to
/// the joiner, about that member.
/// </summary>
/// <param name="Joiner">Its node, and the endpoint that it advertises.</param>
/// <param name="Session">Its listener's session, which tells it from any other listener; 0 for any.</param>
internal sealed record JoinProbe(LinkAddress Joiner, ulong Session)
{
    // Not JSON: the Inspect function of release 0.6.0 throws on it, which is no objection. Any answer would be one.
    private const string Keyword = "reach";

    // The daemon waits 3 s for an objection.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    /// <summary>The question of a joiner that advertises this endpoint.</summary>
    public static JoinProbe Of(LinkIdentity joiner, string endpoint) =>
        new(new LinkAddress(new NodeId(joiner.Node), endpoint), joiner.Session);

    /// <summary>Reads a question; null when it is of another kind.</summary>
    public static JoinProbe? TryParse(string question) =>
        question.Split(' ', 4) is [Keyword, string nodeText, string sessionText, string endpoint]
        && uint.TryParse(nodeText, CultureInfo.InvariantCulture, out uint node)
        && ulong.TryParse(sessionText, CultureInfo.InvariantCulture, out ulong session)
            ? new JoinProbe(new LinkAddress(new NodeId(node), endpoint), session)
            : null;

    /// <summary>The question as it goes to the members.</summary>
    public string ToText() =>
        string.Create(CultureInfo.InvariantCulture, $"{Keyword} {Joiner.Node.Value} {Session} {Joiner.Endpoint}");

    /// <summary>Connects to the joiner over all paths at once. One is enough, so it can join while a network is down.</summary>
    /// <returns>What is wrong and what to do; empty when the joiner answered.</returns>
    public async Task<string> ObjectionAsync(LinkIdentity self, IEnumerable<EndPoint> otherPaths)
    {
        Task<string?>[] probes = [ProblemAsync(self, null), .. otherPaths.Select(path => ProblemAsync(self, path))];
        await foreach (Task<string?> probe in Task.WhenEach(probes).ConfigureAwait(false))
        {
            if (await probe.ConfigureAwait(false) is null)
            {
                return "";
            }
        }

        string problem = await probes[0].ConfigureAwait(false) + (probes.Length > 1 ? "; its other addresses failed too" : "");
        return $"node {self.Node} can't reach the joining lock manager at {Joiner.Endpoint}: {problem}. Give it an address that "
            + "all nodes reach (lockd: --listen or --advertise; in-process: ListenAddress or Advertise), and open its TCP port";
    }

    private async Task<string?> ProblemAsync(LinkIdentity self, EndPoint? otherPath)
    {
        using CancellationTokenSource deadline = new(s_timeout);
        try
        {
            EndPoint endPoint = otherPath ?? Joiner.ToEndPoint();
            ulong session = await LinkProbe.SessionAtAsync(self, Joiner.Node.Value, endPoint, deadline.Token)
                .ConfigureAwait(false);
            return Session == 0 || session == Session ? null : "another lock manager answers there";
        }
        catch (OperationCanceledException)
        {
            return $"no answer within {s_timeout.TotalSeconds:0} s to a packet of full size (firewall, MTU)";
        }
        catch (IOException e)
        {
            return $"something else answers there ({e.Message})";
        }
        catch (Exception e) when (e is SocketException or FormatException or ArgumentException)
        {
            return e.Message;
        }
    }
}
