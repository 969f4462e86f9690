using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Server.Http;

/// <summary>All problems of the API. Each detail says what was asked, what is wrong and what to do.</summary>
internal static class Problems
{
    public const int MaxBodyBytes = 64 * 1024;

    public static ProblemException UnknownNode(string name, IEnumerable<NodeDocument> nodes) => new(
        ProblemKinds.UnknownNode,
        $"Node '{Shown(name)}' was asked for, but none of that name is configured. The nodes are {string.Join(", ", nodes.Select(node => node.Name))}.");

    public static ProblemException AnotherLife(NodeDocument node, ulong meant) => new(
        ProblemKinds.Stale,
        $"Incarnation {meant} of {node.Name} was to be fenced, but its newest one is {node.Incarnation}. Nothing was done. Look at the node, and decide anew.");

    public static ProblemException UnknownOperation(string id) => new(
        ProblemKinds.UnknownOperation,
        $"Fence operation '{Shown(id)}' was asked for, but the ledger holds none of that id. GET /v1/fencing/operations lists them.");

    public static ProblemException UnknownDevice(string name, IReadOnlyCollection<string> devices) => new(
        ProblemKinds.UnknownDevice,
        $"Fence device '{Shown(name)}' was asked for, but there is none of that name. The devices are {(devices.Count == 0 ? "none" : string.Join(", ", devices))}.");

    public static ProblemException UnknownAgent(string agent, string why, IEnumerable<string> words) => new(
        ProblemKinds.UnknownAgent,
        $"Fencing plug-in '{Shown(agent)}' was asked about: {why} The plug-ins of this daemon are {string.Join(", ", words)}; a program of a family is named exec:fence_apc.");

    public static ProblemException InvalidDevice(string name, IReadOnlyList<string> errors) => new(
        ProblemKinds.InvalidDevice,
        $"Fence device '{Shown(name)}' was not changed. {string.Join(' ', errors)}");

    public static ProblemException DeviceInFile(string name, string node) => new(
        ProblemKinds.DeviceInFile,
        $"Fence device '{Shown(name)}' was to be removed, but it stands in the configuration file of {node}'s daemon. Nothing was done. Take it out there.");

    public static ProblemException DeviceTrouble(string name, string detail) => new(ProblemKinds.DeviceTrouble, $"Fence device '{Shown(name)}' was asked for its targets: {detail}");

    public static ProblemException UnknownGroup(string name) => new(
        ProblemKinds.UnknownGroup,
        $"Group '{Shown(name)}' was asked for, but nobody has ever joined one of that name. GET /v1/groups lists them.");

    public static ProblemException UnknownToken(string id) => new(
        ProblemKinds.UnknownToken,
        $"Join token '{Shown(id)}' was asked for, but there is none of that id. GET /v1/tokens lists them.");

    public static ProblemException NotAdmitted(string detail) => new(ProblemKinds.NotAdmitted, detail);

    public static ProblemException WrongNode(NodeDocument node, string answering) => new(
        ProblemKinds.WrongNode,
        $"{node.Name} was to leave, but {answering} was asked, and a node leaves by its own daemon. Nothing was done. "
            + (node.ApiUrl is { } url ? $"Ask {node.Name} itself: {url}, or its Unix socket." : $"Ask {node.Name}'s own daemon."));

    public static ProblemException StillUsed(string node, IEnumerable<string> members) => new(
        ProblemKinds.WrongState,
        $"{node} was to leave, but lock managers on it are still in {string.Join(", ", members)}: if its daemon ended now, it would be fenced. Nothing was done. "
            + $"Drain it first (clusterctl drain {node} --wait), or stop them, then ask again.");

    public static ProblemException Indispensable(string node) => new(
        ProblemKinds.WouldLoseQuorum,
        $"{node} was to leave, but those who stay have no majority without its vote: they could grant no lock and write nothing. Nothing was done. Bring another voter up first; or, if the whole "
            + $"cluster is to be stopped, say so (\"force\":true, or clusterctl leave {node} --force).");

    public static ProblemException Fault(string detail) => new(ProblemKinds.Internal, detail);

    public static ProblemException NothingToAssemble() => new(
        ProblemKinds.WrongState,
        "The cluster was to go on without the nodes that it waits for, but it waits for none: it is quorate. Nothing was done.");

    public static ProblemException InvalidSettings(string problems) => new(
        ProblemKinds.InvalidSettings,
        $"The settings were not changed: {problems}. Correct that, or choose a profile (timing.profile: lan, fast, wan).");

    public static ProblemException ChangedMeanwhile(string what, ulong basedOn, ulong present, string who) => new(
        ProblemKinds.ChangedMeanwhile,
        $"{what} was to be changed {(basedOn == 0 ? "as a new one" : $"from version {basedOn}")}, but "
            + $"{(present == 0 ? "there is none" : $"version {present}{(who.Length == 0 ? "" : $", by {Shown(who)},")} is in force")}. Nothing was done. Read it, and decide anew.");

    public static ProblemException ChangedMeanwhile(ulong basedOn, ulong present, string who) => new(
        ProblemKinds.ChangedMeanwhile,
        $"The settings were to be changed from version {basedOn}, but version {present}{(who.Length == 0 ? "" : $", by {Shown(who)},")} is in force. Nothing was done. "
            + "Read them, and decide anew.");

    public static ProblemException NodeChangedMeanwhile(string basedOn, NodeDocument now) => new(
        ProblemKinds.ChangedMeanwhile,
        $"{now.Name} was to be changed from version {basedOn}, but version {now.Version} is in force. Nothing was done. Read {now.Url}, and decide anew.");

    public static ProblemException WordNotTaken(string what, string why) => new(ProblemKinds.WrongState, $"{what} was asked, but {why}. Nothing was done.");

    public static ProblemException BadJson(string detail) => new(ProblemKinds.BadJson, detail);

    public static ProblemException InvalidBody(string detail) => new(ProblemKinds.InvalidBody, detail);

    public static ProblemException InvalidParameter(string detail) =>
        new(ProblemKinds.InvalidParameter, detail);

    public static ProblemException BodyTooLarge() => new(
        ProblemKinds.BodyTooLarge,
        $"A body of more than {MaxBodyBytes} bytes was sent. No request needs that many; send less.");

    public static ProblemException UnsupportedMediaType(string? contentType) => new(
        ProblemKinds.UnsupportedMediaType,
        $"The request has {(string.IsNullOrEmpty(contentType) ? "no Content-Type" : $"the Content-Type '{Shown(contentType)}'")}, but this route takes a JSON body. "
        + "Send it as application/json (curl: -H 'Content-Type: application/json').");

    public static ProblemException UnknownHost(string host) => new(
        ProblemKinds.UnknownHost,
        $"The request is for host '{Shown(host)}', for which this daemon does not answer (a web page may have been tricked into sending it). "
            + "Use the address in api.listen or api.advertise.");

    public static ProblemException EventsTrimmed(EventPosition after, EventPosition droppedThrough) => new(
        ProblemKinds.EventsTrimmed,
        $"Events after {after} were asked for, but those up to {droppedThrough} are gone. "
            + "Read GET /v1/cluster and go on after its position.")
    {
        TrimmedThrough = droppedThrough.ToString(),
    };

    public static ProblemException NoArchive() => new(
        ProblemKinds.NoArchive,
        "The archive was to be checked, but this node has none. Configure one (archive: in the daemon's file), or ask a node that has.");

    public static ProblemException ArchiveUnreachable(string what, string why) => new(
        ProblemKinds.ArchiveUnreachable, $"{what}, but it can't be read: {Shown(why, longest: 400)}.")
    {
        RetryAfterSeconds = 10,
    };

    public static ProblemException NoQuorum(string what, string why) => new(
        ProblemKinds.NoQuorum,
        $"{what} was asked, but {why}. Nothing was done. See that a majority of the nodes runs and reaches each other, then repeat the request.")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException NotCommitted(string what, bool quorate) => new(
        quorate ? ProblemKinds.NotCommitted : ProblemKinds.NoQuorum,
        $"{what} was asked, but it was not committed in time{(quorate ? "" : ": this node has lost sight of the majority")}. "
            + "It may still take effect: repeat it with the same Idempotency-Key, which can't do it twice, or look at the state first.")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException NotLinearizable() => new(
        ProblemKinds.NoQuorum,
        "The newest state was asked for, but no majority has confirmed in time that this node knows it. See that a majority of the nodes runs and reaches each other, or ask without "
            + $"{ReadConsistency.Parameter}=linearizable for what this node knows.")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException NotReady(string why) => new(ProblemKinds.NotReady, why) { RetryAfterSeconds = 1 };

    public static ProblemException NotLive() => new(
        ProblemKinds.NotLive,
        "The daemon's loop did not answer within its time. Look at the daemon's log and at the machine's load; restart clusterd if it stays so.")
    {
        RetryAfterSeconds = 2,
    };

    public static ProblemException Stopping() => new(
        ProblemKinds.NotLive,
        "The daemon of this node is stopping; a write that was under way may still take effect. Ask another node.")
    {
        RetryAfterSeconds = 5,
    };

    public static ProblemException TooManyStreams(int limit) => new(
        ProblemKinds.TooManyStreams,
        $"An event stream or waiting request was asked for, but {limit} are open, the most that a node serves. Use another node, or close some.")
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
            OutcomeCode.Conflict => ProblemKinds.Conflict,
            OutcomeCode.Unsupported => ProblemKinds.Unsupported,
            OutcomeCode.Malformed => ProblemKinds.InvalidBody,
            _ => ProblemKinds.Internal,
        };
        return new ProblemException(kind, $"{what} was asked, but was refused: {outcome.Detail}.");
    }

    /// <summary>A problem that is known only by its status: routing and the HTTP server found it.</summary>
    public static ProblemException ForStatus(int status, string method, string path) => status switch
    {
        404 => new ProblemException(ProblemKinds.UnknownRoute, $"'{Shown(path)}' was asked for, but nothing is found there. GET /openapi/v1.json lists what is."),
        405 => new ProblemException(
            ProblemKinds.MethodNotAllowed, $"{Shown(method)} was asked of '{Shown(path)}', which does not have it. Use a method that the Allow header names."),
        413 => BodyTooLarge(),
        < 500 => new ProblemException(ProblemKinds.BadRequest with { Status = status }, "The request is not well-formed. Correct it."),
        _ => new ProblemException(ProblemKinds.Internal with { Status = status }, "The daemon could not answer. Its log says why."),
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
                into[at] = char.IsControl(from[at]) || char.IsSurrogate(from[at]) ? '?' : from[at];
            }
        });
    }
}
