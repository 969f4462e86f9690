using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Contract;
using Cluster.Fencing.Kubernetes;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Kubernetes.Issuing;

/// <summary>
/// Carries out <see cref="IssuerPlan"/>. Each round reads everything again, and the roster changes only by compare-and-swap, so
/// an issuer may end at any point or run beside another.
/// </summary>
internal sealed class Issuer(KubeConnection kubernetes, Installation installation, Signer signer, MemberApi cluster, RoundLog log)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_requestInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_nodeInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_bootstrapWait = TimeSpan.FromMinutes(2);

    private Stopwatch? _sinceFirstRequest;
    private Stopwatch? _idle;

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            bool advanced = await log.TryAsync(() => RoundAsync(cancellation)).ConfigureAwait(false);
            await Task.Delay(advanced ? s_requestInterval / 20 : s_requestInterval, cancellation).ConfigureAwait(false);
        }
    }

    private static HashSet<string> NamesOf(IEnumerable<JsonObject> nodes) =>
        [.. nodes.Select(node => MemberNames.Of(KubeJson.NameOf(node)))];

    private static bool IsCordoned(JsonObject node) => node["spec"]?["unschedulable"]?.GetValueKind() == JsonValueKind.True;

    /// <returns>Whether anything was changed.</returns>
    internal async Task<bool> RoundAsync(CancellationToken cancellation)
    {
        KubeApi api = kubernetes.Begin(s_deadline, cancellation);
        JsonObject[] requests = await signer.PendingAsync(api).ConfigureAwait(false);
        if (requests.Length == 0 && _idle?.Elapsed < s_nodeInterval)
        {
            return false;
        }

        log.NextRound();
        using CertificateAuthority authority = await signer.OpenAsync(api).ConfigureAwait(false);
        JsonObject map = await Installation.RequireAsync(api, installation.RosterPath).ConfigureAwait(false);
        string pem = authority.Certificate.ExportCertificatePem() + "\n";
        if (KubeApi.Text(map, "data", Installation.AuthorityItem) != pem)
        {
            return await PublishAsync(map, Installation.AuthorityItem, pem, cancellation).ConfigureAwait(false);
        }

        Func<JsonObject, bool> selects = await installation.ReadSelectorAsync(api).ConfigureAwait(false);
        JsonObject[] nodes = [.. (await api.ListAsync("api/v1/nodes").ConfigureAwait(false)).Where(selects)];
        List<Applicant> applicants = await CheckAsync(api, requests, nodes).ConfigureAwait(false);
        Roster? before = Installation.RosterOf(map);
        (Roster? after, bool advanced) = before is null
            ? (Bootstrap(applicants, nodes), false)
            : await AdvanceAsync(before, applicants, nodes, authority, cancellation).ConfigureAwait(false);
        if (after is not null && !ReferenceEquals(after, before))
        {
            string text = JsonSerializer.Serialize(after, EnrollmentJson.Default.Roster);
            advanced |= await PublishAsync(map, Installation.RosterItem, text, cancellation).ConfigureAwait(false);
        }

        _idle = advanced ? null : Stopwatch.StartNew();
        return advanced;
    }

    private async Task<List<Applicant>> CheckAsync(KubeApi api, JsonObject[] requests, JsonObject[] nodes)
    {
        List<Applicant> applicants = [];
        foreach (JsonObject request in requests)
        {
            (Applicant? applicant, string refusal) = Applicant.Check(request, installation, nodes);
            if (applicant is not null && !applicants.Exists(newer => newer.Name == applicant.Name))
            {
                applicants.Add(applicant);
                continue;
            }

            string reason = applicant is null ? refusal : "its Node has made a newer request";
            await log.TryAsync(() => signer.DenyAsync(api, request, reason)).ConfigureAwait(false);
        }

        return [.. applicants.OrderBy(applicant => applicant.Name, StringComparer.Ordinal)];
    }

    private Roster? Bootstrap(List<Applicant> applicants, JsonObject[] nodes)
    {
        // A Node whose network plug-in is broken is not Ready, but runs these pods.
        HashSet<string> alive = NamesOf(nodes.Where(n => KubeApi.Text(KubeJson.Condition(n, "Ready"), "status") != "Unknown"));
        _sinceFirstRequest = applicants.Count == 0 ? null : _sinceFirstRequest ?? Stopwatch.StartNew();
        Roster? roster = IssuerPlan.Bootstrap(applicants, alive, _sinceFirstRequest?.Elapsed > s_bootstrapWait);
        string awaited = string.Join(", ", alive.Except(applicants.Select(applicant => applicant.Name)));
        log.Write(roster switch
        {
            null when alive.Count == 0 => "The DaemonSet selects no running Node. Check nodeSelector.",
            null => $"Waiting for the certificate requests of {awaited}. Deselect a Node that can't run its pod.",
            { Members: [] } => "Continuing the cluster whose data the workers have.",
            _ => $"Bootstrapping the cluster on {roster.Initial.Name}.",
        });
        return roster;
    }

    private async Task<(Roster? Roster, bool Advanced)> AdvanceAsync(
        Roster roster, List<Applicant> applicants, JsonObject[] nodes, CertificateAuthority ca, CancellationToken cancellation)
    {
        _sinceFirstRequest = null;
        IReadOnlyList<NodeDocument>? members = await cluster.ReadAsync(roster, ca, cancellation).ConfigureAwait(false);
        bool advanced = false;
        IssuerPlan plan = new(roster, members, NamesOf(nodes))
        {
            Cordoned = NamesOf(nodes.Where(IsCordoned)),
            ShuttingDown = NamesOf(nodes.Where(KubeNode.ReportsShutdown)),
        };
        foreach (IssuerStep step in plan.Steps(applicants))
        {
            switch (step)
            {
                case IssuerStep.Publish publish:
                    roster = roster.With(publish.Entry);
                    break;
                case IssuerStep.Forget forget:
                    roster = roster.Without(forget.Name);
                    break;
                case IssuerStep.Wait wait:
                    log.Write(wait.Reason);
                    break;
                default:
                    advanced |= await log.TryAsync(() => TakeAsync(step, ca, cancellation)).ConfigureAwait(false);
                    break;
            }
        }

        return (roster, advanced);
    }

    private async Task<bool> TakeAsync(IssuerStep step, CertificateAuthority authority, CancellationToken cancellation)
    {
        KubeApi api = kubernetes.Begin(s_deadline, cancellation);
        (Task change, string done) = step switch
        {
            IssuerStep.Add(var name, var address) =>
                (cluster.AddAsync(name, address, cancellation), $"Added {name} at {address}."),
            IssuerStep.Move(var name, var address) =>
                (cluster.MoveAsync(name, address, cancellation), $"Moved {name} to {address}."),
            IssuerStep.Drain(var name, var on) =>
                (cluster.DrainAsync(name, on, cancellation), $"{(on ? "Draining" : "Keeping")} {name}."),
            IssuerStep.Cordon(var member, var on) =>
                (cluster.CordonAsync(member, on, cancellation), $"{member.Name} is {(on ? "cordoned" : "uncordoned")}."),
            IssuerStep.Remove(var name) => (cluster.RemoveAsync(name, cancellation), $"Removed {name}."),
            IssuerStep.Sign(var applicant) =>
                (signer.SignAsync(api, applicant, authority), $"Issued a certificate for {applicant.Name}."),
            IssuerStep.Deny(var applicant, var reason) =>
                (signer.DenyAsync(api, applicant.Request, reason), $"{applicant.Name} is not admitted."),
            _ => throw new UnreachableException(),
        };
        await change.ConfigureAwait(false);
        log.Write(done);
        return true;
    }

    private Task<bool> PublishAsync(JsonObject map, string item, string text, CancellationToken cancellation) => kubernetes
        .Begin(s_deadline, cancellation)
        .MergeAsync(installation.RosterPath, KubeJson.PatchOf(map, "data", new JsonObject { [item] = text }));
}
