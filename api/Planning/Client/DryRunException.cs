namespace Cluster.Api.Cli.Http;

/// <summary>The daemon would carry the change out. The command ends here: whatever it does next would be about something that has not happened.</summary>
/// <param name="answer">The document that the daemon would answer with.</param>
internal sealed class DryRunException(string answer) : Exception("Dry run: the request would succeed; nothing was changed.")
{
    public string Answer => answer;
}
