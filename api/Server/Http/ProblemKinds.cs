using Cluster.Api.Contract;

namespace Cluster.Api.Server.Http;

/// <summary>All kinds of problems. <see cref="ProblemTypes"/> says what each means.</summary>
internal static class ProblemKinds
{
    public static readonly ProblemKind UnknownNode = new(ProblemTypes.UnknownNode, 404, "No such node");
    public static readonly ProblemKind UnknownOperation = new(ProblemTypes.UnknownOperation, 404, "No such fence operation");
    public static readonly ProblemKind UnknownDevice = new(ProblemTypes.UnknownDevice, 404, "No such fence device");
    public static readonly ProblemKind UnknownService = new(ProblemTypes.UnknownService, 404, "No such service");
    public static readonly ProblemKind UnknownAgent = new(ProblemTypes.UnknownAgent, 404, "No such fencing plug-in");
    public static readonly ProblemKind UnknownGroup = new(ProblemTypes.UnknownGroup, 404, "No such group");
    public static readonly ProblemKind UnknownToken = new(ProblemTypes.UnknownToken, 404, "No such token");
    public static readonly ProblemKind UnknownRoute = new(ProblemTypes.UnknownRoute, 404, "No such route");
    public static readonly ProblemKind MethodNotAllowed = new(ProblemTypes.MethodNotAllowed, 405, "Method not allowed");
    public static readonly ProblemKind BadRequest = new(ProblemTypes.BadRequest, 400, "Bad request");
    public static readonly ProblemKind BadJson = new(ProblemTypes.BadJson, 400, "The body is not the expected JSON");
    public static readonly ProblemKind InvalidBody = new(ProblemTypes.InvalidBody, 400, "A value in the body is missing or wrong");
    public static readonly ProblemKind InvalidParameter = new(ProblemTypes.InvalidParameter, 400, "A parameter or header is wrong");
    public static readonly ProblemKind InvalidDevice = new(ProblemTypes.InvalidDevice, 400, "Invalid fence device configuration");
    public static readonly ProblemKind InvalidService = new(ProblemTypes.InvalidService, 400, "Invalid service");
    public static readonly ProblemKind InvalidSettings = new(ProblemTypes.InvalidSettings, 400, "The settings are inconsistent");
    public static readonly ProblemKind NotAuthenticated = new(ProblemTypes.NotAuthenticated, 401, "Not authenticated");
    public static readonly ProblemKind Forbidden = new(ProblemTypes.Forbidden, 403, "Not allowed");
    public static readonly ProblemKind NotAdmitted = new(ProblemTypes.NotAdmitted, 403, "Not admitted");
    public static readonly ProblemKind WrongNode = new(ProblemTypes.WrongNode, 409, "The request must go to the node itself");
    public static readonly ProblemKind DeviceInFile = new(ProblemTypes.DeviceInFile, 409, "The fence device is defined in a configuration file");
    public static readonly ProblemKind WrongState = new(ProblemTypes.WrongState, 409, "Not possible in this state");
    public static readonly ProblemKind Stale = new(ProblemTypes.Stale, 409, "The incarnation has ended");
    public static readonly ProblemKind WouldLoseQuorum = new(ProblemTypes.WouldLoseQuorum, 409, "Quorum would be lost");
    public static readonly ProblemKind NotProvenStopped = new(ProblemTypes.NotProvenStopped, 409, "Not proven stopped");
    public static readonly ProblemKind Conflict = new(ProblemTypes.Conflict, 409, "Conflicts with the recorded state");
    public static readonly ProblemKind Unsupported = new(ProblemTypes.Unsupported, 409, "Not yet supported by every node's release");
    public static readonly ProblemKind EngineLimit = new(ProblemTypes.EngineLimit, 409, "The consensus engine can't do this");
    public static readonly ProblemKind IdempotencyKeyReused = new(ProblemTypes.IdempotencyKeyReused, 409, "The idempotency key belongs to another request");
    public static readonly ProblemKind NoArchive = new(ProblemTypes.NoArchive, 409, "No archive");
    public static readonly ProblemKind EventsTrimmed = new(ProblemTypes.EventsTrimmed, 410, "The events are no longer retained");
    public static readonly ProblemKind ChangedMeanwhile = new(ProblemTypes.ChangedMeanwhile, 412, "Another change came first");
    public static readonly ProblemKind BodyTooLarge = new(ProblemTypes.BodyTooLarge, 413, "The body is too large");
    public static readonly ProblemKind UnsupportedMediaType = new(ProblemTypes.UnsupportedMediaType, 415, "The body has the wrong media type");
    public static readonly ProblemKind UnknownHost = new(ProblemTypes.UnknownHost, 421, "Unknown host name");
    public static readonly ProblemKind TooManyTries = new(ProblemTypes.TooManyTries, 429, "Too many bad tokens");
    public static readonly ProblemKind Internal = new(ProblemTypes.Internal, 500, "Internal error in the daemon");
    public static readonly ProblemKind DeviceTrouble = new(ProblemTypes.DeviceTrouble, 502, "The fence device returned an error");
    public static readonly ProblemKind NoQuorum = new(ProblemTypes.NoQuorum, 503, "No quorum");
    public static readonly ProblemKind NotCommitted = new(ProblemTypes.NotCommitted, 503, "Not committed in time");
    public static readonly ProblemKind ArchiveUnreachable = new(ProblemTypes.ArchiveUnreachable, 503, "The archive does not answer");
    public static readonly ProblemKind NotReady = new(ProblemTypes.NotReady, 503, "Not ready");
    public static readonly ProblemKind NotLive = new(ProblemTypes.NotLive, 503, "The daemon does not answer");
    public static readonly ProblemKind TooManyStreams = new(ProblemTypes.TooManyStreams, 503, "Too many event streams");

    /// <summary>What any request can be answered with, whatever it asks for.</summary>
    public static readonly ProblemKind[] Anywhere = [BadRequest, UnknownHost, Internal];
}
