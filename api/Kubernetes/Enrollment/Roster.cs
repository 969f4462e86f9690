namespace Cluster.Api.Cli.Kubernetes;

/// <summary>Which key holds which node id. The issuer publishes it, and the workers read it.</summary>
/// <param name="Initial">The only initial member, as it was at the bootstrap. It identifies the cluster.</param>
/// <param name="Members">The enrolled workers.</param>
internal sealed record Roster(RosterEntry Initial, IReadOnlyList<RosterEntry> Members)
{
    public RosterEntry? Find(string name) => Members.FirstOrDefault(member => member.Name == name);

    public Roster Without(string name) => this with { Members = [.. Members.Where(member => member.Name != name)] };

    public Roster With(RosterEntry entry) =>
        this with { Members = [.. Without(entry.Name).Members.Append(entry).OrderBy(member => member.Id)] };
}
