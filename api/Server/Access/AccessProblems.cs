using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Access;

/// <summary>What those are told who may not do what they ask.</summary>
internal static class AccessProblems
{
    public static ProblemException NotAuthenticated(string detail) => new(ProblemKinds.NotAuthenticated, detail);

    public static ProblemException TokenNeeded(HttpRequest request, ApiRole needed) => NotAuthenticated(
        $"{What(request)} requires the role {Word(needed)}, but the request is not authenticated. Send an access token ('Authorization: Bearer ID.SECRET'), or use the daemon's Unix socket. "
        + "An admin issues tokens: clusterctl token issue --role.");

    public static ProblemException Forbidden(HttpRequest request, Caller caller, ApiRole needed) => new(
        ProblemKinds.Forbidden,
        $"{What(request)} requires the role {Word(needed)}, but {caller.Name} has {(caller.Role is { } role ? $"the role {Word(role)}" : "no role")}. Nothing was done. "
            + "Ask an admin for a token with that role.");

    /// <summary>Either of the two above.</summary>
    public static ProblemException Denied(HttpRequest request, Caller caller, ApiRole needed) =>
        caller.Name.Length == 0 ? TokenNeeded(request, needed) : Forbidden(request, caller, needed);

    public static ProblemException TooManyTries(TimeSpan pause) => new(
        ProblemKinds.TooManyTries,
        "This token is invalid, and too many invalid tokens arrived at once. Check the token, then retry later.")
    {
        RetryAfterSeconds = (int)Math.Ceiling(pause.TotalSeconds),
    };

    private static string What(HttpRequest request) =>
        string.Create(CultureInfo.InvariantCulture, $"{Problems.Shown(request.Method)} {Problems.Shown(request.Path.Value ?? "/")}");

    /// <summary>A role as the API writes it.</summary>
    public static string Word(ApiRole role) => role.ToString().ToLowerInvariant();
}
