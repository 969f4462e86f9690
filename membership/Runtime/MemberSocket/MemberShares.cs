using Cluster.Client.Processes;

namespace Cluster.Runtime.MemberSocket;

/// <summary>Keeps one user from using up the member socket, and knows who has reached a share here or at lockd.</summary>
/// <param name="staysOf">How many memberships a user's processes have.</param>
internal sealed class MemberShares(Func<uint, int> staysOf)
{
    /// <summary>Three quarters of the number of groups at which lockd creates no more.</summary>
    public const int MaxStays = 3072;

    /// <summary>How far the cluster's own programs may exceed a limit: their user may run a program that leaks.</summary>
    public const int Reserve = 128;

    private static readonly UserShare s_share = new(2048, UserShare.DefaultPercent);

    private readonly UserCounts<uint> _connections = new();
    private readonly UserCounts<uint> _requests = new();
    private readonly UserCounts<uint> _joins = new();
    private readonly LastingFindings _findings = new();

    /// <summary>A clause for each user that was refused and is still at its share.</summary>
    public string[] Findings() => _findings.Current();

    /// <summary>Counts a connection until <see cref="Disconnect"/>, unless it returns a refusal.</summary>
    public string? TryConnect(uint user, Func<string>? program = null)
    {
        (int own, int all) = _connections.Add(user, 1);
        bool isReached = IsReached(user, (own, all));
        if ((!isReached && all < s_share.Total)
            || (own < s_share.Ceiling && all < s_share.Total + Reserve && IsOwn(program)))
        {
            return null;
        }

        Disconnect(user);
        return isReached
            ? $"{Note(user, "connections", () => IsReached(user, _connections.Of(user)))}, which is {s_share.Of(own, all)} "
                + "with its unanswered requests; close some"
            : $"this daemon is busy with {all} connections; try again";
    }

    public void Disconnect(uint user) => _connections.Add(user, -1);

    /// <summary>Counts a request that begins (1) or is answered (-1).</summary>
    public void CountRequest(uint user, bool isJoin, int change)
    {
        _requests.Add(user, change);
        _joins.Add(user, isJoin ? change : 0);
    }

    /// <summary>Null, or why the user may join no further group.</summary>
    public string? RefusalOfJoin(uint user, Func<string>? program = null)
    {
        int Excess() => staysOf(user) + _joins.Of(user).Own - MaxStays;
        int excess = Excess();
        return excess < 0 || (excess < Reserve && IsOwn(program))
            ? null
            : $"{Note(user, "group memberships", () => Excess() >= 0)}, which is {MaxStays}; leave some groups";
    }

    /// <inheritdoc cref="LastingFindings.TakeReport"/>
    public void TakeReport(string finding) => _findings.TakeReport(finding);

    // A process chooses its name, so the reserve guards against leaks and is bounded.
    /// <summary>Whether a program has the name of one of the cluster's own.</summary>
    public static bool IsOwn(Func<string>? program) => program?.Invoke() is "lockd" or "clusterctl" or "cluster-dlmd";

    // Requests count only against their own user, because nothing refuses them.
    private bool IsReached(uint user, (int Own, int All) connections)
    {
        int requests = _requests.Of(user).Own;
        return s_share.IsReached(connections.Own + requests, connections.All + requests);
    }

    private string Note(uint user, string what, Func<bool> lasts)
    {
        string finding = $"{UserShare.Describe(user)} has reached its share of the member socket's {what}";
        _findings.Keep(finding, lasts);
        return finding;
    }
}
