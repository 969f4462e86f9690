using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Http;
using Cluster.Locks.Inspection;
using Cluster.Runtime.Inspection;
using ServiceNames = Cluster.Membership.ServiceNames;

namespace Cluster.Api.Server.Locks;

/// <summary>Asks the members of lock spaces, wherever they run, and puts their answers together. Whoever does not answer is named.</summary>
internal sealed class LockInspector(ICluster cluster)
{
    /// <summary>The most resources in one answer.</summary>
    public const int MostResources = LockQuestion.MostResources;

    private const int MostQuestions = 100;

    private static readonly LockQuestion s_standing = new() { Topic = LockTopic.Member };

    /// <summary>All groups that have members, each taken for a lock space. Only members of those on the page are asked.</summary>
    public async Task<LockSpaceList> ReadSpacesAsync(PageQuery page, CancellationToken cancellation)
    {
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        (IReadOnlyList<GroupDocument> groups, string? next) = page.Cut(
            now.Groups.Where(group => group.State != GroupState.Empty && !ServiceNames.IsOwnGroup(group.Name)),
            "spaces",
            group => group.Name);
        return new LockSpaceList(await Task.WhenAll(groups.Select(group => ReadSpaceAsync(now, group, cancellation))).ConfigureAwait(false), next);
    }

    /// <summary>One space.</summary>
    public async Task<LockSpaceDocument> ReadSpaceAsync(string name, CancellationToken cancellation)
    {
        (ClusterDocument now, GroupDocument group) = await FindAsync(name, cancellation).ConfigureAwait(false);
        return await ReadSpaceAsync(now, group, cancellation).ConfigureAwait(false);
    }

    /// <summary>Resources of a space, from one master after the other.</summary>
    /// <param name="name">The space.</param>
    /// <param name="wanted">Which ones; its limit is for all masters together.</param>
    /// <param name="after">What the answer before named as next; null: from the first on.</param>
    /// <param name="cancellation">Gives it up.</param>
    public async Task<LockResourceList> ReadResourcesAsync(string name, LockQuestion wanted, string? after, CancellationToken cancellation)
    {
        (ClusterDocument now, GroupDocument group) = await FindAsync(name, cancellation).ConfigureAwait(false);
        (int at, string? from) = PlaceOf(group, after);
        List<LockResourceDocument> found = [];
        List<string> missing = [];
        List<(GroupMemberDocument, ResourcePage?)> pages = [];
        List<GroupMemberDocument> silent = [];
        string? next = null;
        int asked = 0;
        while (at < group.Members.Count)
        {
            GroupMemberDocument master = group.Members[at];
            if (found.Count == wanted.Limit || ++asked > MostQuestions)
            {
                next = $"{master.Member}/{from}";
                break;
            }

            LockQuestion question = wanted with { After = from, Limit = wanted.Limit - found.Count };
            (ResourcePage? page, string? problem) = await AskAsync(now, master, question, InspectionJson.Default.ResourcePage, cancellation).ConfigureAwait(false);
            pages.Add((master, page));
            if (page is null)
            {
                missing.Add($"{master.Node}: {problem}");
                silent.Add(master);
            }

            // A master looks at a bounded number of resources at a time: it may have found nothing and not be at the end.
            found.AddRange((page?.Resources ?? []).Select(resource => new LockResourceDocument { Master = master.Node, Resource = resource }));
            from = page?.Next;
            at += from is null ? 1 : 0;
        }

        LockProcessNames names = await NameAsync(now, group, found.Select(each => each.Resource), silent, cancellation).ConfigureAwait(false);
        return new LockResourceList
        {
            Resources = [.. found.Select(each => each with { Resource = names.AddTo(each.Resource) })],
            Next = next,
            Missing = missing.Count == 0 ? null : missing,
            Omitted = OmittedIn(pages),
        };
    }

    /// <summary>Who waits for whom in a space. All masters are asked at the same time, so a page has resources of each that has more.</summary>
    /// <param name="name">The space.</param>
    /// <param name="limit">How many resources of each master are looked at.</param>
    /// <param name="cursor">What the page before named as next; null: from the first on.</param>
    /// <param name="cancellation">Gives it up.</param>
    public async Task<LockWaitList> ReadWaitsAsync(string name, int limit, string? cursor, CancellationToken cancellation)
    {
        (ClusterDocument now, GroupDocument group) = await FindAsync(name, cancellation).ConfigureAwait(false);
        return await ReadWaitsAsync(now, group, limit, cursor, cancellation).ConfigureAwait(false);
    }

    /// <summary>The waits for locks whose process has ended. The queues are read only if a member keeps an orphan.</summary>
    public async Task<LockWaitDocument[]> ReadWaitsForOrphansAsync(
        ClusterDocument now, GroupDocument group, CancellationToken cancellation)
    {
        LockQuestion any = new() { Topic = LockTopic.Resources, Filter = ResourceFilter.Orphaned, Limit = 1 };
        (ResourcePage? Page, string? Problem)[] answers = await Task.WhenAll(group.Members.Select(
            member => AskAsync(now, member, any, InspectionJson.Default.ResourcePage, cancellation))).ConfigureAwait(false);
        bool hasMore = answers.Any(answer => answer.Page is { Resources.Count: > 0 });
        List<LockWaitDocument> found = [];
        string? cursor = null;
        for (int pages = 0; hasMore && found.Count == 0 && pages < MostQuestions; pages++)
        {
            LockWaitList page = await ReadWaitsAsync(now, group, MostResources, cursor, cancellation).ConfigureAwait(false);
            found.AddRange(page.Waits.Where(wait => wait.HolderProcess is { Gone: true }));
            (cursor, hasMore) = (page.Next, page.Next is not null);
        }

        return [.. found];
    }

    private async Task<LockWaitList> ReadWaitsAsync(
        ClusterDocument now, GroupDocument group, int limit, string? cursor, CancellationToken cancellation)
    {
        var places = MasterPlaces.Read(cursor, group);
        GroupMemberDocument[] masters = [.. group.Members.Where(places.Includes)];
        (ResourcePage? Page, string? Problem)[] answers = await Task.WhenAll(masters.Select(member => AskAsync(
            now,
            member,
            new LockQuestion { Topic = LockTopic.Resources, Filter = ResourceFilter.Contended, Limit = limit, After = places.Of(member) },
            InspectionJson.Default.ResourcePage,
            cancellation))).ConfigureAwait(false);
        string[] missing = [.. answers.Zip(masters).Where(each => each.First.Page is null).Select(each => $"{each.Second.Node}: {each.First.Problem}")];
        ResourceReport[] contended = [.. answers.SelectMany(answer => answer.Page?.Resources ?? [])];
        LockProcessNames names = await NameAsync(
            now, group, contended, masters.Where((_, at) => answers[at].Page is null), cancellation).ConfigureAwait(false);
        return new LockWaitList
        {
            Waits = [.. contended.SelectMany(resource => WaitsOn(names.AddTo(resource)))],
            Next = MasterPlaces.Write(masters.Zip(answers, (master, answer) => (master.Member, answer.Page?.Next))),
            Incomplete = contended.Any(resource => resource.More is not null) ? true : null,
            Missing = missing.Length == 0 ? null : missing,
            Omitted = OmittedIn(masters.Zip(answers, (master, answer) => (master, answer.Page))),
        };
    }

    /// <summary>Has members give up orphans.</summary>
    /// <param name="name">The space.</param>
    /// <param name="unwanted">Which ones.</param>
    /// <param name="node">Only those that are kept on this node; null: on all.</param>
    /// <param name="cancellation">Gives it up.</param>
    public async Task<LockPurgeDocument> PurgeOrphansAsync(string name, LockQuestion unwanted, string? node, CancellationToken cancellation)
    {
        (PurgeReport[] reports, string[]? missing) =
            await OrderAsync(name, unwanted, node, InspectionJson.Default.PurgeReport, cancellation).ConfigureAwait(false);
        return new LockPurgeDocument { Purged = reports.Sum(report => report.Purged), Missing = missing };
    }

    /// <summary>Has the members on a node end sessions of a client process.</summary>
    public async Task<LockSessionsEndedDocument> EndSessionsAsync(string name, LockQuestion order, string node, CancellationToken cancellation)
    {
        (EndedSessionsReport[] reports, string[]? missing) =
            await OrderAsync(name, order, node, InspectionJson.Default.EndedSessionsReport, cancellation).ConfigureAwait(false);
        return new LockSessionsEndedDocument { Ended = reports.Sum(report => report.Ended), Held = reports.Sum(report => report.Held), Missing = missing };
    }

    private async Task<(T[] Reports, string[]? Missing)> OrderAsync<T>(
        string name, LockQuestion order, string? node, JsonTypeInfo<T> kind, CancellationToken cancellation)
        where T : class
    {
        (ClusterDocument now, GroupDocument group) = await FindAsync(name, cancellation).ConfigureAwait(false);
        GroupMemberDocument[] members = [.. group.Members.Where(member => node is null || member.Node == node)];
        if (members.Length == 0)
        {
            throw Problems.InvalidParameter($"node={Problems.Shown(node!)} has no member in lock space '{name}'; GET /v1/locks/{name} lists them.");
        }

        (T? Report, string? Problem)[] answers = await Task.WhenAll(
            members.Select(member => AskAsync(now, member, order, kind, cancellation))).ConfigureAwait(false);
        string[] missing = [.. answers.Zip(members).Where(each => each.First.Report is null).Select(each => $"{each.Second.Node}: {each.First.Problem}")];
        return ([.. answers.Select(answer => answer.Report).OfType<T>()], missing.Length == 0 ? null : missing);
    }

    private Task<LockProcessNames> NameAsync(
        ClusterDocument now, GroupDocument group, IEnumerable<ResourceReport> resources, IEnumerable<GroupMemberDocument> silent, CancellationToken cancellation) =>
        LockProcessNames.ReadAsync(group, resources, silent, async (member, question) =>
            (await AskAsync(now, member, question, InspectionJson.Default.LockProcessReport, cancellation).ConfigureAwait(false)).Answer);

    private static string[]? OmittedIn(IEnumerable<(GroupMemberDocument Master, ResourcePage? Page)> pages)
    {
        string[] omitted = [.. pages.Where(each => each.Page?.Omitted is not null).Select(each => $"{each.Master.Node}: {each.Page!.Omitted}")];
        return omitted.Length == 0 ? null : omitted;
    }

    private static IEnumerable<LockWaitDocument> WaitsOn(ResourceReport resource)
    {
        var locks = resource.Locks.ToDictionary(each => each.Id);
        foreach (LockReport waiter in resource.Locks)
        {
            foreach (string id in waiter.WaitsFor ?? [])
            {
                LockReport? holder = locks.GetValueOrDefault(id);
                yield return new LockWaitDocument(resource.Name, waiter.Id, waiter.Node ?? "", waiter.Wants ?? "", id, holder?.Node ?? "", holder?.Mode)
                {
                    WaiterProcess = waiter.Process,
                    HolderProcess = holder?.Process,
                    WaiterRange = waiter.Range,
                    HolderRange = holder?.Range,
                };
            }
        }
    }

    // "member/resource": after that resource of that member; without a resource, from its first one on.
    private static (int At, string? From) PlaceOf(GroupDocument group, string? after)
    {
        if (string.IsNullOrEmpty(after))
        {
            return (0, null);
        }

        int slash = after.IndexOf('/', StringComparison.Ordinal);
        for (int at = 0; slash > 0 && at < group.Members.Count; at++)
        {
            if (after.AsSpan(0, slash).SequenceEqual(group.Members[at].Member.ToString(System.Globalization.CultureInfo.InvariantCulture)))
            {
                return (at, slash + 1 < after.Length ? after[(slash + 1)..] : null);
            }
        }

        throw Problems.InvalidParameter(
            $"cursor={Problems.Shown(after)} is not a valid cursor for lock space '{group.Name}', or its member has left; omit it to start over.");
    }

    private async Task<(ClusterDocument Now, GroupDocument Group)> FindAsync(string name, CancellationToken cancellation)
    {
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        return (now, now.Groups.FirstOrDefault(group => group.Name == name) ?? throw Problems.UnknownGroup(name));
    }

    public async Task<LockSpaceDocument> ReadSpaceAsync(ClusterDocument now, GroupDocument group, CancellationToken cancellation)
    {
        LockMemberDocument[] members = await Task.WhenAll(group.Members.Select(async member =>
        {
            (LockMemberReport? report, string? problem) =
                await AskAsync(now, member, s_standing, InspectionJson.Default.LockMemberReport, cancellation).ConfigureAwait(false);
            return new LockMemberDocument { Member = member.Member, Node = member.Node, Report = report, Problem = problem };
        })).ConfigureAwait(false);
        return new LockSpaceDocument
        {
            Name = group.Name,
            Url = $"/v1/locks/{Uri.EscapeDataString(group.Name)}",
            State = group.State,
            Generation = group.Generation,
            WaitsFor =
            [
                .. group.WaitsFor,
                .. members.Where(member => member.Report?.WaitsFor is not null).Select(member => $"{member.Node}: {member.Report!.WaitsFor}"),
            ],
            Members = members,
        };
    }

    private async Task<(T? Answer, string? Problem)> AskAsync<T>(
        ClusterDocument now, GroupMemberDocument member, LockQuestion question, JsonTypeInfo<T> kind, CancellationToken cancellation)
        where T : class
    {
        if (ClusterIndex.Of(now).Node(member.Node) is not { } node)
        {
            return (null, "its node was removed from the cluster");
        }

        if (node is { Suspect: not null, Contact.Kind: ContactKind.None })
        {
            return (null, "its node is suspect, and was not asked");
        }

        try
        {
            string answer = await cluster.InspectAsync(node.Id, member.Member, question.ToText(), cancellation).ConfigureAwait(false);
            return (JsonSerializer.Deserialize(answer, kind), null);
        }
        catch (InspectionException e)
        {
            return (null, e.Message);
        }
        catch (JsonException)
        {
            return (null, "its response can't be parsed: it is not a lock manager, or is of another release");
        }
    }
}
