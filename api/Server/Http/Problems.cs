using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Membership;

namespace Cluster.Api.Server.Http;

/// <summary>All problems of the API. Each detail says what was asked, what is wrong and what to do.</summary>
internal static class Problems
{
    public const int MaxBodyBytes = 64 * 1024;

    public static ProblemException UnknownNode(string name, IEnumerable<NodeDocument> nodes) => new(
        ProblemKinds.UnknownNode,
        $"There is no node '{Shown(name)}'. The nodes are {LargeCluster.Names([.. nodes.Select(node => node.Name)])}.");

    public static ProblemException AnotherLife(NodeDocument node, ulong meant) => new(
        ProblemKinds.Stale,
        $"Can't fence incarnation {meant} of {node.Name}: its latest incarnation is {node.Incarnation}. Nothing was done. Check whether the node still needs fencing.");

    public static ProblemException UnknownOperation(string id) => new(
        ProblemKinds.UnknownOperation,
        $"There is no fence operation '{Shown(id)}' in the ledger. GET /v1/fencing/operations lists them.");

    public static ProblemException UnknownDevice(string name, IReadOnlyCollection<string> devices) => new(
        ProblemKinds.UnknownDevice,
        $"There is no fence device '{Shown(name)}'. {(devices.Count == 0 ? "No devices are configured" : $"The devices are {string.Join(", ", devices)}")}.");

    public static ProblemException UnknownAgent(string agent, string why, IEnumerable<string> words) => new(
        ProblemKinds.UnknownAgent,
        $"Can't describe fencing plug-in '{Shown(agent)}': {why} This daemon's plug-ins are {string.Join(", ", words)}; for an external agent use the form exec:fence_apc.");

    public static ProblemException InvalidDevice(string name, IReadOnlyList<string> errors) => new(
        ProblemKinds.InvalidDevice,
        $"Fence device '{Shown(name)}' was not changed. {string.Join(' ', errors)}");

    public static ProblemException DeviceInFile(string name, string node) => new(
        ProblemKinds.DeviceInFile,
        $"Can't remove fence device '{Shown(name)}': it is defined in the configuration file of {node}. Nothing was done. Remove it from that file.");

    public static ProblemException DeviceTrouble(string name, string detail) => new(ProblemKinds.DeviceTrouble, $"Can't list the targets of fence device '{Shown(name)}': {detail}");

    public static ProblemException UnknownGroup(string name) => new(
        ProblemKinds.UnknownGroup,
        $"There is no group '{Shown(name)}'. GET /v1/groups lists them.");

    public static ProblemException UnknownToken(string id) => new(
        ProblemKinds.UnknownToken,
        $"There is no token '{Shown(id)}'. GET /v1/tokens lists them.");

    public static ProblemException NotAdmitted(string detail) => new(ProblemKinds.NotAdmitted, detail);

    public static ProblemException WrongNode(NodeDocument node, string answering) => new(
        ProblemKinds.WrongNode,
        $"The request for {node.Name} to leave went to {answering}, but only a node's own daemon can carry it out. Nothing was done. "
            + (node.ApiUrl is { } url ? $"Send it to {node.Name}: {url}, or its Unix socket." : $"Send it to {node.Name}."));

    public static ProblemException StillUsed(string node, IEnumerable<string> members, string[] kernelLockSpaces) => new(
        ProblemKinds.WrongState,
        $"{node} can't leave: its lock managers are still in {string.Join(", ", members)}, so it would be fenced if its daemon stopped. Nothing was done. "
            + (kernelLockSpaces.Length > 0
                ? $"Unmount what uses the kernel's lock spaces ({string.Join(", ", kernelLockSpaces)}), which no drain does, then retry."
                : $"Drain it first (clusterctl drain {node} --wait), or stop them, then retry."));

    public static ProblemException Indispensable(string node) => new(
        ProblemKinds.WouldLoseQuorum,
        $"{node} can't leave: the remaining nodes would lose quorum without its vote. Nothing was done. Start another voter first. To stop the whole "
            + $"cluster, force it (\"force\":true, or clusterctl leave {node} --force).");

    public static ProblemException Fault(string detail) => new(ProblemKinds.Internal, detail);

    public static ProblemException NothingToAssemble() => new(
        ProblemKinds.WrongState,
        "The cluster has quorum and is not waiting for any node. Nothing was done.");

    public static ProblemException InvalidSettings(string problems) => new(
        ProblemKinds.InvalidSettings,
        $"The settings were not changed: {problems}. Correct that, or choose a profile (timing.profile: lan, fast, wan, vm).");

    public static ProblemException ChangedMeanwhile(string what, ulong basedOn, ulong present, string who) => new(
        ProblemKinds.ChangedMeanwhile,
        $"{what} was expected {(basedOn == 0 ? "not to exist" : $"at version {basedOn}")}, but "
            + $"{(present == 0 ? "it does not exist" : $"version {present}{(who.Length == 0 ? "" : $", by {Shown(who)},")} is in force")}. Nothing was done. Read it again, then retry.");

    public static ProblemException ChangedMeanwhile(ulong basedOn, ulong present, string who) => new(
        ProblemKinds.ChangedMeanwhile,
        $"The settings were expected at version {basedOn}, but version {present}{(who.Length == 0 ? "" : $", by {Shown(who)},")} is in force. Nothing was done. "
            + "Read them again, then retry.");

    public static ProblemException NodeChangedMeanwhile(string basedOn, NodeDocument now) => new(
        ProblemKinds.ChangedMeanwhile,
        $"{now.Name} was expected at version {basedOn}, but version {now.Version} is in force. Nothing was done. Read {now.Url} again, then retry.");

    public static ProblemException WordNotTaken(string what, string why, string? remedy = null) =>
        new(ProblemKinds.WrongState, $"{what} was refused: {why}. Nothing was done. {remedy}".TrimEnd());

    public static ProblemException BadJson(string detail) => new(ProblemKinds.BadJson, detail);

    public static ProblemException InvalidBody(string detail) => new(ProblemKinds.InvalidBody, detail);

    public static ProblemException InvalidParameter(string detail) =>
        new(ProblemKinds.InvalidParameter, detail);

    public static ProblemException BodyTooLarge(int maxBytes = MaxBodyBytes) => new(
        ProblemKinds.BodyTooLarge,
        $"The request body exceeds the limit of {maxBytes} bytes. Send a smaller one.");

    public static ProblemException UnsupportedMediaType(string? contentType) => new(
        ProblemKinds.UnsupportedMediaType,
        $"The request has {(string.IsNullOrEmpty(contentType) ? "no Content-Type" : $"the Content-Type '{Shown(contentType)}'")}, but this route takes a JSON body. "
        + "Send it as application/json (curl: -H 'Content-Type: application/json').");

    public static ProblemException UnknownHost(string host) => new(
        ProblemKinds.UnknownHost,
        $"The request is for host '{Shown(host)}', which this daemon does not serve (a guard against DNS rebinding). "
            + "Use the address in api.listen or api.advertise.");

    public static ProblemException EventsTrimmed(EventPosition after, EventPosition droppedThrough) => new(
        ProblemKinds.EventsTrimmed,
        $"Can't return the events after {after}: those up to {droppedThrough} are no longer retained. "
            + "Read GET /v1/cluster and resume from its position.")
    {
        TrimmedThrough = droppedThrough.ToString(),
    };

    public static ProblemException NoArchive() => new(
        ProblemKinds.NoArchive,
        "This node has no archive to verify. Add an 'archive' section to its configuration file, or use a node that has one.");

    public static ProblemException ArchiveUnreachable(string what, string why) => new(
        ProblemKinds.ArchiveUnreachable, $"{what}, but the archive can't be read: {Shown(why, longest: 400)}.")
    {
        RetryAfterSeconds = 10,
    };

    public static ProblemException NoQuorum(string what, string why, string? remedy = null) => new(
        ProblemKinds.NoQuorum,
        $"{what} failed: {why}. Nothing was done. {remedy ?? "Make sure that a majority of the nodes is running and connected, then retry."}")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException NotCommitted(string what, bool quorate, string? remedy) => new(
        quorate ? ProblemKinds.NotCommitted : ProblemKinds.NoQuorum,
        $"{what} was not committed in time{(quorate ? "" : ": this node has lost quorum")}. "
            + "It may still take effect: retry with the same Idempotency-Key, which prevents a duplicate, or check the state first."
            + (remedy is null ? "" : $" {remedy}"))
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException NotLinearizable() => new(
        ProblemKinds.NoQuorum,
        "The linearizable read failed: no majority confirmed it in time. Make sure that a majority of the nodes is running and connected, or omit "
            + $"{ReadConsistency.Parameter}=linearizable to read this node's own view.")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException NotReady(string why) => new(ProblemKinds.NotReady, why) { RetryAfterSeconds = 1 };

    public static ProblemException NotLive() => new(
        ProblemKinds.NotLive,
        "The daemon's main loop did not respond in time. Check the daemon's log and the machine's load; restart clusterd if this persists.")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException Stopping() => new(
        ProblemKinds.NotLive,
        "This node's daemon is stopping; a write in progress may still take effect. Use another node.")
    {
        RetryAfterSeconds = 5,
    };

    public static ProblemException TooManyStreams(int limit) => new(
        ProblemKinds.TooManyStreams,
        $"This node has reached its limit of {limit} open event streams and long polls. Use another node, or close some.")
    {
        RetryAfterSeconds = 5,
    };

    /// <summary>What the replicated state machine refused.</summary>
    /// <param name="what">What was asked, as the beginning of a sentence.</param>
    /// <param name="outcome">The refusal.</param>
    public static ProblemException Refused(string what, CommandOutcome outcome)
    {
        ProblemKind kind = outcome.Code switch
        {
            OutcomeCode.UnknownNode => ProblemKinds.UnknownNode,
            OutcomeCode.NotFound => ProblemKinds.WrongState,
            OutcomeCode.WrongState => ProblemKinds.WrongState,
            OutcomeCode.Stale => ProblemKinds.Stale,
            OutcomeCode.WouldLoseQuorum => ProblemKinds.WouldLoseQuorum,
            OutcomeCode.NotProvenStopped => ProblemKinds.NotProvenStopped,
            OutcomeCode.Conflict when StoredText.IsKeyReused(outcome) => ProblemKinds.IdempotencyKeyReused,
            OutcomeCode.Conflict => ProblemKinds.Conflict,
            OutcomeCode.Unsupported => ProblemKinds.Unsupported,
            OutcomeCode.Malformed => ProblemKinds.InvalidBody,
            _ => ProblemKinds.Internal,
        };
        return new ProblemException(kind, $"{what} was refused: {outcome.Detail}.");
    }

    /// <summary>A problem that is known only by its status: routing and the HTTP server found it.</summary>
    public static ProblemException ForStatus(int status, string method, string path) => status switch
    {
        404 => new ProblemException(ProblemKinds.UnknownRoute, $"There is no route '{Shown(path)}'. GET /openapi/v1.json lists the routes."),
        405 => new ProblemException(
            ProblemKinds.MethodNotAllowed, $"'{Shown(path)}' does not support {Shown(method)}. Use a method from the Allow header."),
        413 => BodyTooLarge(),
        < 500 => new ProblemException(ProblemKinds.BadRequest with { Status = status }, "The request is not well-formed HTTP."),
        _ => new ProblemException(ProblemKinds.Internal with { Status = status }, "The request failed. See the daemon's log for the cause."),
    };

    /// <summary>Something a client wrote, made fit for an answer: short, and without control characters.</summary>
    /// <param name="text">What was written.</param>
    /// <param name="longest">How many characters of it are shown.</param>
    public static string Shown(string text, int longest = 80)
    {
        string cut = text.Length <= longest ? text : text[..longest] + "…";
        return string.Create(cut.Length, cut, static (into, from) =>
        {
            for (int at = 0; at < into.Length; at++)
            {
                into[at] = Cli.Output.Words.Steers(from[at]) || char.IsSurrogate(from[at]) ? '?' : from[at];
            }
        });
    }
}
