using System.Text.Json.Nodes;

namespace Cluster.Api.Cli.Http;

/// <summary>The command can't go on; the message is for the user, who never sees a stack trace.</summary>
/// <param name="code">One of <see cref="ExitCode"/>.</param>
/// <param name="message">What was asked, what is wrong, what to do.</param>
internal sealed class CliException(int code, string message) : Exception(message)
{
    public int Code => code;

    /// <summary>The daemon's document that says it, as it came, when there was one: <c>--json</c> prints it.</summary>
    public string? Document { get; init; }

    /// <summary>The type of that document, if it is a problem.</summary>
    public string? ProblemType { get; init; }

    /// <summary>What went wrong in this program, in the form of the daemon's problems (RFC 9457). It has no HTTP status.</summary>
    public string AsProblem()
    {
        (string word, string title) = code switch
        {
            ExitCode.Usage => ("usage", "Wrong usage"),
            ExitCode.Unreachable => ("unreachable", "The daemon can't be reached"),
            _ => ("failed", "The command failed"),
        };
        return new JsonObject { ["type"] = $"urn:cluster:clusterctl:{word}", ["title"] = title, ["detail"] = Message }.ToJsonString();
    }
}
