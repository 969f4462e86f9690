using Cluster.Api.Contract;
using static Cluster.Api.Cli.Kubernetes.Issuing.IssuerStep;

namespace Cluster.Api.Cli.Kubernetes.Issuing;

/// <summary>The issuer's decisions, without I/O.</summary>
/// <remarks>
/// A node id is given to one key only. So a worker that has lost its data never returns as the member whose votes and holders it
/// has forgotten, and the initial member never bootstraps twice. Kubernetes gives no evidence: a member is removed only when the
/// cluster shows it stopped, and the cluster still refuses while a group waits for it or the majority needs its vote.
/// </remarks>
/// <param name="Roster">The published roster.</param>
/// <param name="Members">The cluster's nodes, from a linearizable read after the roster's; null without quorum.</param>
/// <param name="Selected">The member names of the selected Nodes.</param>
internal sealed record IssuerPlan(Roster Roster, IReadOnlyList<NodeDocument>? Members, IReadOnlySet<string> Selected)
{
    /// <summary>Marks a drain that is not an operator's, and so ends when the Node is selected again.</summary>
    public const string DrainLabel = "kubernetes-unselected";

    /// <summary>The member names of the unschedulable Nodes.</summary>
    public IReadOnlySet<string> Cordoned { get; init; } = new HashSet<string>();

    /// <summary>The member names of the Nodes in a graceful shutdown. Their stop hooks drain them.</summary>
    public IReadOnlySet<string> ShuttingDown { get; init; } = new HashSet<string>();

    /// <summary>The first roster; null while a worker that has yet to ask may have the data of a cluster.</summary>
    /// <param name="applicants">The workers that have asked.</param>
    /// <param name="alive">The member names of the selected Nodes whose kubelet reports.</param>
    /// <param name="isOverdue">Whether the others have had their time to ask. That suffices only to continue a cluster.</param>
    public static Roster? Bootstrap(IReadOnlyList<Applicant> applicants, IReadOnlySet<string> alive, bool isOverdue)
    {
        bool allHaveAsked = alive.IsSubsetOf(applicants.Select(applicant => applicant.Name));
        if (!allHaveAsked && !isOverdue)
        {
            return null;
        }

        IEnumerable<RosterEntry> former = applicants.Select(applicant => applicant.Claim.Initial).OfType<RosterEntry>();
        if (former.GroupBy(initial => initial).MaxBy(workers => workers.Count()) is { } largest)
        {
            return new Roster(largest.Key, []);
        }

        Applicant? first = applicants.Where(each => alive.Contains(each.Name)).MinBy(each => each.Name, StringComparer.Ordinal);
        return first is null || !allHaveAsked ? null : new Roster(first.As(1), [first.As(1)]);
    }

    /// <summary>At most one step for each worker.</summary>
    public IEnumerable<IssuerStep> Steps(IReadOnlyList<Applicant> applicants)
    {
        HashSet<string> busy = [];
        foreach (RosterEntry entry in Roster.Members)
        {
            if (Members is not null && Follow(entry) is { } step)
            {
                busy.Add(entry.Name);
                yield return step;
            }
        }

        foreach (Applicant applicant in applicants.Where(applicant => busy.Add(applicant.Name)))
        {
            yield return Admit(applicant);
        }

        foreach (RosterEntry entry in Roster.Members.Where(entry => !busy.Contains(entry.Name)))
        {
            bool isCordoned = Cordoned.Contains(entry.Name);
            if (Find(entry.Name) is { } member && member.Labels.ContainsKey(Membership.NodeLabels.Cordoned) != isCordoned)
            {
                yield return new Cordon(member, isCordoned);
            }
        }
    }

    private static bool IsStopped(NodeDocument member) => member.State is NodeState.Left or NodeState.Fenced or NodeState.Absent;

    private NodeDocument? Find(string name) => Members?.FirstOrDefault(member => member.Name == name);

    private bool RunningVotersDecide() =>
        Members?.Where(member => member.Voting).Sum(member => member.State == NodeState.Up ? member.Votes : -member.Votes) > 0;

    private IssuerStep? Follow(RosterEntry entry)
    {
        if (Find(entry.Name) is not { } member || member.Id != entry.Id)
        {
            return new Forget(entry.Name);
        }

        if (Selected.Contains(entry.Name))
        {
            bool isBack = member.Labels.ContainsKey(DrainLabel) && !ShuttingDown.Contains(entry.Name);
            return isBack ? new Drain(entry.Name, On: false) : null;
        }

        // Drained members give up the votes that the rest would miss before they exit, so any number can go at once.
        return member is { State: NodeState.Left, Draining: true, Voting: true } && !RunningVotersDecide()
                ? new Wait($"{entry.Name} has left. It is removed once it has given up its vote.")
            : IsStopped(member) ? new Remove(entry.Name)
            : !member.Draining ? new Drain(entry.Name, On: true)
            : new Wait($"{entry.Name} has no selected Node. It is removed once it has left or is fenced.");
    }

    private IssuerStep Admit(Applicant applicant)
    {
        (string name, WorkerClaim claim) = (applicant.Name, applicant.Claim);
        if (claim.Initial is not null && claim.Initial != Roster.Initial)
        {
            return new Deny(applicant, "this worker has the data of another cluster; delete its state folder, and reboot it");
        }

        RosterEntry? entry = Roster.Find(name);
        NodeDocument? member = Find(name);
        bool isKnown = entry?.Key == applicant.Key;
        if (isKnown && entry!.Address == claim.Address)
        {
            // Also without quorum, which expired certificates may be the cause of.
            return new Sign(applicant);
        }

        if (Members is null && isKnown)
        {
            return new Wait(
                $"The address of {name} has changed from {entry!.Address} to {claim.Address}. It is admitted once a member with "
                + "quorum answers. If the voters that kept their addresses are no majority, give the Nodes their old addresses "
                + "back and delete their daemons' pods, or start a new cluster: see docs/operating/kubernetes-enrollment.md.");
        }

        if (Members is null)
        {
            // The roster may have been lost. If the claim is outdated, its entry is forgotten once the cluster answers.
            return entry is null && claim.Initial is not null
                ? new Publish(applicant.As(claim.Id))
                : new Wait($"{name} is admitted once a member with quorum answers.");
        }

        if (member is null)
        {
            return new Add(name, claim.Address);
        }

        if (isKnown || (entry is null && (claim.Id == member.Id || member is { State: NodeState.Absent, Founder: false })))
        {
            return member.Addresses.Contains(claim.Address)
                ? new Publish(applicant.As(member.Id))
                : new Move(name, claim.Address);
        }

        return IsStopped(member)
            ? new Remove(name)
            : new Wait($"{name} has lost its data. It gets a new id once node {member.Id} has left or is fenced.");
    }
}
