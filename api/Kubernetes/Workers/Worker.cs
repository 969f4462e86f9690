using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Cli.Http;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>What a worker's pod does before, beside and at the end of its daemon.</summary>
internal sealed class Worker(KubeConnection kubernetes, Installation installation, StateFolder folder, RoundLog log)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);

    /// <summary>For calls that delay a daemon's start.</summary>
    private static readonly TimeSpan s_shortDeadline = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_issuerWait = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_answerInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromSeconds(20);

    private readonly EnrollmentClient _client = new(installation, folder, log);

    /// <summary>Waits to be enrolled. A worker that is enrolled at this address needs neither API server nor issuer.</summary>
    public async Task<Enrollment> EnrollAsync(string node, string address, CancellationToken cancellation)
    {
        Enrollment? stored = folder.Read();
        if (stored is null)
        {
            folder.PrepareKey(MemberNames.Of(node));
        }
        else if (stored.Node != node)
        {
            throw new CliException(
                ExitCode.Refused, $"The state folder belongs to the Node {stored.Node}. Delete it, and reboot {node}.");
        }

        Enrollment? Usable() => stored?.Self.Address == address && folder.IsConfigured ? stored : null;
        for (var waited = Stopwatch.StartNew(); ; log.NextRound())
        {
            Enrollment? current = null;
            bool answered = await log.TryAsync(async () =>
            {
                KubeApi api = kubernetes.Begin(Usable() is null ? s_deadline : s_shortDeadline, cancellation);
                current = await _client.AdvanceAsync(api, node, address, stored).ConfigureAwait(false);
                return true;
            }).ConfigureAwait(false);
            if ((current ?? (answered && waited.Elapsed < s_issuerWait ? null : Usable())) is { } enrollment)
            {
                folder.Save(enrollment);
                log.Write($"Starting as {enrollment.Self.Name}, node {enrollment.Self.Id}.");
                return enrollment;
            }

            await Task.Delay(s_answerInterval, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps the certificate current, and replaces the pod of a member that was removed and admitted again.</summary>
    public async Task RenewAsync(string pod, string podUid, CancellationToken cancellation)
    {
        while (true)
        {
            log.NextRound();
            bool isWaiting = await log.TryAsync(() => RenewOnceAsync(pod, podUid, cancellation)).ConfigureAwait(false);
            await Task.Delay(isWaiting ? s_answerInterval : s_checkInterval, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the <see cref="StopHook"/>.</summary>
    public async Task DepartAsync(string socket, CancellationToken cancellation)
    {
        // A first handshake parses these even with a CA file. On a slow worker that would use up the hook's limit.
        using var roots = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        _ = roots.Certificates;

        using var own = new ApiClient(Endpoint.Parse($"unix:{socket}"), new Access(null, null, null));
        StopHook hook = new(kubernetes, installation, own, log) { IsPodDeleted = () => folder.IsPodDeleted };
        await hook.RunAsync(Stored, cancellation).ConfigureAwait(false);
    }

    private Enrollment Stored() => folder.Read()
        ?? throw new CliException(ExitCode.Refused, "The state folder has lost its contents. Reboot this worker.");

    /// <returns>Whether the issuer has yet to answer.</returns>
    private async Task<bool> RenewOnceAsync(string pod, string podUid, CancellationToken cancellation)
    {
        Enrollment stored = Stored();
        KubeApi api = kubernetes.Begin(s_deadline, cancellation);
        Enrollment? current = await _client.AdvanceAsync(api, stored.Node, stored.Self.Address, stored).ConfigureAwait(false);
        if (!folder.IsConfigured || (current is not null && current.Self.Id != stored.Self.Id))
        {
            log.Write($"Deleting the pod {pod}, whose daemon is not a member of this cluster any more.");
            await api.DeleteAsync($"api/v1/namespaces/{installation.Namespace}/pods/{pod}", podUid).ConfigureAwait(false);
        }
        else if (current is not null)
        {
            folder.Save(current);
        }

        return current is null;
    }
}
