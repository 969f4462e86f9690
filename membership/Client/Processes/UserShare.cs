using System.Globalization;
using Cluster.Linux;

namespace Cluster.Client.Processes;

/// <summary>
/// How much of a limit one user may take: a percentage of what the others leave. So there is room for the next user even after
/// several have leaked.
/// </summary>
internal readonly record struct UserShare(long Total, int Percent)
{
    public const int DefaultPercent = 75;

    /// <summary>A bound above every share, for connections that may only want to replay, to release or to be refused.</summary>
    public long Ceiling => Total - (Total * (100 - Percent) / 200);

    /// <summary>How a message calls a user. The name service is not asked, because it may block.</summary>
    public static string Describe(uint user)
    {
        string id = user.ToString(CultureInfo.InvariantCulture);
        string[]? entry = (BestEffort.ReadText("/etc/passwd") ?? "").Split('\n')
            .Select(line => line.Split(':'))
            .FirstOrDefault(fields => fields.Length > 2 && fields[2] == id);
        return entry is null ? $"user {id}" : $"user {id} ({entry[0]})";
    }

    /// <summary>The share of a user that has <paramref name="own"/> of the <paramref name="all"/> in use, rounded up.</summary>
    public long Of(long own, long all) => (((Total - Math.Max(0, all - own)) * Percent) + 99) / 100;

    /// <summary>A user that has nothing has reached no share, even if the others have used up the total.</summary>
    public bool IsReached(long own, long all) => Percent < 100 && own > 0 && own >= Of(own, all);
}
