using System.Text.Json;
using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using static Cluster.Api.Cli.Import.Translation.ServiceRefusedException;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>
/// Groups, lone primitives and chains of them become services. One is left out whole if it has no equivalent, and every
/// difference of one that is imported is listed.
/// </summary>
internal sealed class ServiceTranslation(
    CibDocument cib, PacemakerConfig pacemaker, ImportedCluster cluster, Func<string, string, string?> cibSecret)
{
    private const int MaxServices = Membership.ServiceNames.MaxServices;

    // A stored definition has at most 16 KiB, with its defaults and the names of its secret files.
    private const int MaxLength = 14 * 1024;

    private readonly ServiceConstraints _constraints = new(cib, pacemaker, cluster);
    private readonly ResourceTies _ties = new(cib, pacemaker);
    private readonly HashSet<XElement> _replacedClones = [];
    private readonly List<(string Name, List<XElement> Chain)> _added = [];

    public void Translate()
    {
        List<(XElement Resource, ServiceRefusedException Why)> leftOut = [];
        foreach (List<XElement> chain in _ties.Chains())
        {
            try
            {
                Add(chain);
            }
            catch (ServiceRefusedException refused)
            {
                leftOut.AddRange(chain.Select(each => (each, refused)));
            }
        }

        _added.ForEach(each => KeepApart(each.Name, each.Chain));
        leftOut.RemoveAll(each => _replacedClones.Contains(each.Resource));
        foreach ((XElement resource, ServiceRefusedException why) in leftOut)
        {
            cluster.Notes.Dropped(cib.PlaceOf(resource), CibDocument.Label(resource), why.Message, why.Advice);
        }

        _constraints.ListRest();
        if (cluster.Services.Count == 0)
        {
            foreach (XElement defaults in cib.Configuration.Elements().Where(
                each => each.HasElements && each.Name.LocalName is "rsc_defaults" or "op_defaults"))
            {
                cluster.Notes.Dropped(
                    cib.PlaceOf(defaults), defaults.Name.LocalName, "No service is imported to use them.", "Nothing is needed.");
            }

            return;
        }

        pacemaker.Properties.Take("symmetric-cluster");
        cluster.Notes.Changed(
            pacemaker.Place,
            "retries and links of services",
            "A service that has failed on every node is tried again, and an address leaves a node whose link has no carrier.",
            "For Pacemaker's defaults, set 'retry: false' and 'followCarrier: false' in services.yaml.");
        foreach (PacemakerNode node in pacemaker.Nodes.Where(
            each => IsOn(each.Attributes?.Peek("standby")) || IsOn(each.Attributes?.Peek("maintenance"))))
        {
            cluster.Notes.ActionNeeded(
                node.Place,
                $"standby or maintenance of {node.Name}",
                "Pacemaker started nothing on this node, but the imported services may run there.",
                "Do not enable cluster-services on it until it is ready.");
        }
    }

    private static bool IsOn(Setting? setting) => PacemakerValues.Boolean(setting?.Value) == true;

    private List<ResourceTranslation> Members(List<XElement> chain, Notes notes)
    {
        XElement resource = chain[0];
        if (resource.Name.LocalName is not ("primitive" or "group"))
        {
            bool isPromotable =
                resource.Name == "master" || IsOn(cib.Pairs(resource, "meta_attributes").Pairs.Peek("promotable"));
            throw new ServiceRefusedException(
                resource.Name == "bundle" ? "A bundle runs containers as Pacemaker's guest nodes, which do not exist here."
                    : isPromotable ? "A promotable clone has roles on several nodes. A service runs on one node, without roles."
                    : "A clone runs on several nodes, and a service on one.",
                isPromotable ? "Use the program's own failover, or keep Pacemaker for this cluster."
                    : "Run it on each node with systemd, or keep Pacemaker for this cluster.");
        }

        List<ResourceTranslation> members =
            [.. _ties.Ordered(chain, notes).Select(each => new ResourceTranslation(cib, each, cibSecret, notes))];
        if (pacemaker.Properties.All.FirstOrDefault(each => IsOn(each) && each.Name is "maintenance-mode" or "stop-all-resources")
            is { } halt)
        {
            throw new ServiceRefusedException($"{halt.Name} is on, but 'service apply' would start it.", Remove);
        }

        if (pacemaker.Properties.All.FirstOrDefault(
            each => each.Name is "default-action-timeout" or "default-resource-stickiness" or "is-managed-default") is { } old)
        {
            throw new ServiceRefusedException(
                $"The property {old.Name} may apply to it: Pacemaker 1 obeys it, and later versions do not.",
                "Remove it, or move it to op_defaults or rsc_defaults, in a copy of the CIB, and import that.");
        }

        if (members.Exists(member => member.HasUtilization)
            && pacemaker.Properties.Peek("placement-strategy") is { Value: not "default" })
        {
            throw new ServiceRefusedException("The placement-strategy places it by utilization, which is not counted.", Remove);
        }

        return members.Count > 0 ? members : throw new ServiceRefusedException("The group is empty.", "Nothing is needed.");
    }

    private void Add(List<XElement> chain)
    {
        XElement resource = chain.Find(each => each.Name == "group") ?? chain[0];

        // They count only if the service is imported.
        var notes = new Notes();
        (Place place, string label) = (cib.PlaceOf(resource), CibDocument.Label(resource));
        List<ResourceTranslation> members = Members(chain, notes);
        string name = ResourceTranslation.NameOf(cib, resource, notes);
        HashSet<XElement> ties = _ties.Covered(chain);
        List<XElement> locations = [.. chain.SelectMany(each => _constraints.LocationsOf(each, ties))];
        var conditions = new CloneConditions(cib, notes);
        _ties.ClonesOf(chain).ForEach(conditions.AddClone);
        bool stops = Equals(cluster.Settings["quorum.noQuorum"], "stop");
        if (stops && DrbdResources.MayFreeze(members.Select(member => member.Spec)))
        {
            stops = false;
            notes.Changed(
                place,
                label,
                "It keeps running without quorum, because DRBD freezes its writes and a stop would hang.",
                "Check that its clients can wait for those writes.");
        }

        ServiceSpec spec = _constraints.Placed(chain, locations, members.Sum(member => member.Stickiness), conditions, notes) with
        {
            Stopped = Stopped(members, place, label, notes),
            Resources = [.. members.Select(member => member.Spec)],
            Restarts = Restarts(members, place, label, notes),
            CheckEveryMs = members.Min(member => member.CheckEveryMs),
            OnStopFailure = OnStopFailure(members),
            NoQuorum = stops ? ServiceQuorumPolicy.Stop : ServiceQuorumPolicy.Keep,
        };
        if (ServiceRules.Faults(spec).ToList() is [var fault, ..])
        {
            string owner = fault.Resource < 0 ? "" : $" of {members[fault.Resource].Id}";
            throw new ServiceRefusedException($"It would be no valid service. '{fault.Key}'{owner}: {fault.Problem}.", Correct);
        }

        if (cluster.Services.Count == MaxServices
            || JsonSerializer.Serialize(spec, ApiJson.Default.ServiceSpec).Length > MaxLength)
        {
            throw new ServiceRefusedException(
                $"An import takes at most {MaxServices} services, each of {MaxLength / 1024} KiB.",
                "Merge or shorten groups in a copy of the CIB, or keep Pacemaker for this cluster.");
        }

        if (cluster.Services.ContainsKey(name))
        {
            throw new ServiceRefusedException($"Another service is called {name}.", Correct);
        }

        RefuseShared(name, spec, members);
        if (chain.Count > 1)
        {
            notes.Changed(
                place,
                string.Join(", ", chain.Select(CibDocument.Label)),
                "Colocations keep them on one node, so they become one service, which runs whole or not at all.",
                $"It is called {name}.");
        }

        if (members.Exists(member => member.CheckEveryMs is null || member.CheckEveryMs != spec.CheckEveryMs))
        {
            notes.Changed(
                place,
                $"monitor intervals of {label}",
                "All resources of a service are checked, and at one interval: the shortest of their monitors, else 10 s.",
                "Review checkEvery in services.yaml.");
        }

        if (spec.NoQuorum == ServiceQuorumPolicy.Stop)
        {
            notes.Changed(
                pacemaker.Place,
                "no-quorum-policy for services",
                "A node stops its services after 30 s without quorum, not at once. They start elsewhere only once it is fenced.",
                "To change the time, set noQuorumStopAfter in services.yaml.");
        }

        cluster.Services[name] = spec with { Resources = [.. members.Select(member => member.WithSecretFiles(cluster))] };
        _added.Add((name, chain));
        _constraints.Take(locations.Concat(ties));
        _replacedClones.UnionWith(conditions.Clones);
        foreach (Note note in notes.All)
        {
            cluster.Notes.Add(note);
        }
    }

    /// <summary>The names of the other services are known only once all are translated.</summary>
    private void KeepApart(string name, List<XElement> chain)
    {
        SortedSet<string> apart = new(StringComparer.Ordinal);
        foreach ((XElement constraint, List<XElement> others) in _ties.ApartFrom(chain))
        {
            List<string?> names = others.ConvertAll(string? (other) => _added.Find(each => each.Chain.Contains(other)).Name);
            apart.UnionWith(names.OfType<string>());
            (Place place, string label) = (cib.PlaceOf(constraint), $"{CibDocument.Label(constraint)} for service {name}");
            if (names.Contains(null))
            {
                cluster.Notes.ActionNeeded(
                    place,
                    label,
                    "It keeps the service away from a resource that is not imported.",
                    "If you define that one by hand, name it under 'apart' in services.yaml.");
            }
            else
            {
                cluster.Notes.Changed(
                    place,
                    label,
                    "It becomes 'apart', which knows no priority: if one node is left, the service that is there keeps it.",
                    "To give that node to the other one, stop the service that has it.");
            }
        }

        cluster.Services[name] = cluster.Services[name] with { Apart = apart.Count > 0 ? apart.ToArray() : null };
    }

    // One such pair would make 'service apply' refuse the whole file.
    private void RefuseShared(string service, ServiceSpec spec, List<ResourceTranslation> members)
    {
        ServiceSpec normal = ServiceRules.Normalized(spec);
        foreach ((string name, ServiceSpec other) in cluster.Services)
        {
            if (SharedResources.Between(normal, name, ServiceRules.Normalized(other)).ToList() is [var shared, ..])
            {
                throw new ServiceRefusedException(
                    $"{members[shared.Resource].Id} names the same address, device, data or unit as a resource of service "
                        + $"{name}, and two services may not share one.",
                    "Remove one of them, or put both into one group, in a copy of the CIB, and import that.");
            }

            if (Interference.Between(service, normal, name, ServiceRules.Normalized(other)).FirstOrDefault() is { } problem)
            {
                throw new ServiceRefusedException(
                    $"Two services would disturb each other: {problem}.", "Change that in a copy of the CIB, and import that.");
            }
        }
    }

    private static bool? Stopped(List<ResourceTranslation> members, Place place, string label, Notes notes)
    {
        int stopped = members.Count(member => member.IsStopped);
        if (stopped > 0 && stopped < members.Count)
        {
            notes.ActionNeeded(
                place,
                $"target-role of {label}",
                "Only some of its resources are stopped. A service runs whole or not at all, so all of it is created stopped.",
                "To run the others, remove 'stopped' and the stopped resources from services.yaml.");
        }

        return stopped > 0 ? true : null;
    }

    // Pacemaker moves a resource at the failure whose number is the threshold.
    private static int? Restarts(List<ResourceTranslation> members, Place place, string label, Notes notes)
    {
        int threshold = members[0].Threshold;
        if (threshold is > 0 and <= ServiceRules.MaxRestarts + 1 && members.TrueForAll(member => member.Threshold == threshold))
        {
            return threshold - 1;
        }

        notes.Changed(
            place,
            $"migration-threshold of {label}",
            $"It is unlimited (the default), above {ServiceRules.MaxRestarts + 1}, or differs within the group. A service "
                + "has one limit, and by default moves after 3 restarts.",
            "To change that, set 'restarts' in services.yaml.");
        return null;
    }

    private StopFailurePolicy OnStopFailure(List<ResourceTranslation> members)
    {
        string? fences = pacemaker.Properties.Take("fencing-enabled", "stonith-enabled")?.Value;
        return PacemakerValues.Boolean(fences) == false || members.TrueForAll(member => member.Blocks) ? StopFailurePolicy.Block
            : !members.Exists(member => member.Blocks) ? StopFailurePolicy.Fence
            : throw new ServiceRefusedException("Only some of its stops have on-fail=block. A service has one policy.", Correct);
    }
}
