using Cluster.Api.Cli.Http;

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

    public string Units => Path.Combine(Root, "etc/systemd/system");

    /// <param name="root">The value of <c>--root</c>.</param>
    public static NodePlaces Below(string? root) => new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(root ?? "/")));

    /// <summary>Connects to this node's daemon, whichever endpoint the environment names.</summary>
    public static ApiClient Connect(string socket) => new(Endpoint.Parse($"unix:{socket}"), new Access(null, null, null));

    public string DropIns(string unit) => Path.Combine(Units, $"{unit}.service.d");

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
