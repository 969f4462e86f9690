using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Access;

/// <summary>What those are told who may not do what they ask.</summary>
internal static class AccessProblems
{
    public static ProblemException NotAuthenticated(string detail) => new(ProblemKinds.NotAuthenticated, detail);

    public static ProblemException TokenNeeded(HttpRequest request, ApiRole needed) => NotAuthenticated(
        $"{What(request)} takes the role {Word(needed)}, and nothing says who asks. Send an access token ('Authorization: Bearer ID.SECRET'), or use the Unix socket of the daemon. "
        + "An admin issues tokens: clusterctl token issue --role.");

    public static ProblemException Forbidden(HttpRequest request, Caller caller, ApiRole needed) => new(
        ProblemKinds.Forbidden,
        $"{What(request)} takes the role {Word(needed)}, and {caller.Name} has the role {(caller.Role is { } role ? Word(role) : "of nobody")}. Nothing was done. "
            + "Ask somebody who has it, or an admin for another token.");

    /// <summary>Either of the two above.</summary>
    public static ProblemException Denied(HttpRequest request, Caller caller, ApiRole needed) =>
        caller.Name.Length == 0 ? TokenNeeded(request, needed) : Forbidden(request, caller, needed);

    public static ProblemException TooManyTries(TimeSpan pause) => new(
        ProblemKinds.TooManyTries,
        "Many tokens that are not good were shown at the same time, and so was this one. Wait, and see that it is the right one.")
    {
        RetryAfterSeconds = (int)Math.Ceiling(pause.TotalSeconds),
    };

    private static string What(HttpRequest request) =>
        string.Create(CultureInfo.InvariantCulture, $"{Problems.Shown(request.Method)} {Problems.Shown(request.Path.Value ?? "/")}");

    /// <summary>A role as the API writes it.</summary>
    public static string Word(ApiRole role) => role.ToString().ToLowerInvariant();
}
