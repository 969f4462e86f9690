namespace Cluster.Api.Cli.Setup;

/// <summary>Where the package keeps a node's files, below a root folder.</summary>
internal sealed record NodePlaces(string Root)
{
    public static NodePlaces Machine { get; } = new("/");

    public string Configuration => Path.Combine(Root, "etc/cluster");

    public string Data => Path.Combine(Root, "var/lib/cluster");

    public string Run => Path.Combine(Root, "run/cluster");

    public string ApiSocket => Path.Combine(Run, "api.sock");

    public string MemberSocket => Path.Combine(Run, "members.sock");

    /// <summary>The share, with the paths in its configuration moved below this root.</summary>
    public Share Relocate(Share share)
    {
        string text = share.Files[Share.Configuration];
        (string From, string To)[] moves =
            [(Machine.Data, Data), (Machine.ApiSocket, ApiSocket), (Machine.MemberSocket, MemberSocket)];
        foreach ((string from, string to) in moves)
        {
            text = text.Replace(YamlText.Quoted(from), YamlText.Quoted(to), StringComparison.Ordinal);
        }

        return share with { Files = new Dictionary<string, string>(share.Files) { [Share.Configuration] = text } };
    }
}
