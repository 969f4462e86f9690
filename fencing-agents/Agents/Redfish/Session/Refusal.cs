using Cluster.Fencing.Redfish.Http;
using Cluster.Fencing.Redfish.Model;

namespace Cluster.Fencing.Redfish.Session;

/// <summary>Makes a reason of an answer that is no success: from the messages first, for services disagree on status codes, then from the status code.</summary>
internal static class Refusal
{
    private static readonly string[] s_notLoggedIn =
        ["NoValidSession", "SessionTerminated", "AuthenticationTokenRequired", "AccountForSessionNoLongerExists"];

    private static readonly string[] s_badLogin =
        ["UnauthorizedLoginAttempt", "ResourceAtUriUnauthorized", "InvalidUsernameOrPassword", "LoginAttemptDelayed", "LoginAttemptDelayedSeconds"];

    private static readonly string[] s_noPrivilege = ["InsufficientPrivilege", "InsufficientPrivileges", "AccessDenied", "AccountNotAllowed"];

    // RAC0218 is Dell's for the first; iLO answers with the last.
    private static readonly string[] s_noRoom = ["SessionLimitExceeded", "RAC0218", "SessionServiceDisabled", "CreateLimitReachedForResource"];

    private static readonly string[] s_limit = ["limit", "maximum", "too many", "exceed"];

    private static readonly string[] s_busy =
        ["ResourceInUse", "ServiceTemporarilyUnavailable", "ServiceShuttingDown", "ServiceInUnknownState", "ResourceInStandby", "ResourceExhaustion", "ConditionInRelatedResource"];

    private static readonly string[] s_cannot =
    [
        "ActionNotSupported", "ActionDeprecated", "ActionParameterNotSupported", "ActionParameterValueNotInList", "ActionParameterValueError", "ActionParameterUnknown",
        "ActionParameterValueFormatError", "ActionParameterValueTypeError", "PropertyValueNotInList", "OperationNotAllowed",
    ];

    /// <param name="bmc">How the device is called.</param>
    /// <param name="request">What was asked.</param>
    /// <param name="answer">What was answered.</param>
    /// <param name="login">Whether the request carried the password, to open a session or by itself.</param>
    /// <param name="canSpareSession">Whether it was to open a session that is not needed.</param>
    /// <param name="shield">Keeps secrets out of the message.</param>
    public static RedfishException From(string bmc, RedfishRequest request, RedfishAnswer answer, bool login, bool canSpareSession, SecretShield shield)
    {
        var words = ErrorWords.From(answer.TryObject());
        var said = shield.Clean(words.Text);
        var asked = $"{bmc} answered {request.Method} {request.Path} with {answer.Status}{(said.Length > 0 ? $" ({said})" : "")}";
        RedfishException Because(FenceFailure failure, Recovery recovery, string advice) => new(failure, recovery, $"{asked}. {advice}") { Wait = answer.RetryAfter, Status = answer.Status };

        if (words.Has(s_noRoom) || (words.Says("session") && s_limit.Any(words.Says) && !words.Has(s_badLogin) && !words.Has(s_notLoggedIn)))
        {
            return Because(FenceFailure.Device, canSpareSession ? Recovery.WithoutSession : Recovery.Repeat, "It has no room for a session. Close sessions at the BMC, or set authentication: basic.");
        }

        if (words.Has(s_noPrivilege) || (answer.Status == 403 && !login && !words.Has(s_notLoggedIn)))
        {
            return Because(FenceFailure.Privilege, Recovery.None, "Give the account a role with the privilege ConfigureComponents (Operator).");
        }

        if (login && (answer.Status is 401 or 403 || words.Has(s_badLogin) || words.Has("PasswordChangeRequired")))
        {
            // A 403 that gives no reason can be a full session table.
            var isUnexplained = answer.Status == 403 && words.Text.Length == 0 && words.Keys.Count == 0;
            return Because(FenceFailure.Authentication, canSpareSession && isUnexplained ? Recovery.WithoutSession : Recovery.None,
                words.Has("PasswordChangeRequired") ? "The BMC wants the account's password changed first: log in to it by hand."
                : words.Says("locked") || words.Says("delayed") ? "The account is locked for a while: find out who tries wrong passwords, or unlock it at the BMC."
                : "The login was refused. Check user and password; the BMC may also have locked the account after wrong ones.");
        }

        if (answer.Status == 401 || words.Has(s_notLoggedIn))
        {
            return Because(FenceFailure.Authentication, Recovery.NewSession, "The session expired although it was in use; check the BMC's session timeout.");
        }

        if (words.Has(s_cannot) || answer.Status is 405 or 501)
        {
            return Because(FenceFailure.Configuration, canSpareSession ? Recovery.WithoutSession : Recovery.None, "The BMC cannot do what is asked: use another device for this node.");
        }

        if (answer.Status is 404 or 410)
        {
            return Because(FenceFailure.Configuration, canSpareSession ? Recovery.WithoutSession : Recovery.None, "Check the parameters address and system.");
        }

        if (words.Has(s_busy) || answer.Status is 408 or 409 or 412 or 423 or 425 or 428 or 429 || answer.Status >= 500)
        {
            return Because(FenceFailure.Device, canSpareSession ? Recovery.WithoutSession : Recovery.Repeat, "The request was retried until the deadline; check the BMC.");
        }

        // Vendors have many ways to say that no session is left. Whatever is not about the login is worth a try without one.
        return Because(FenceFailure.Device, canSpareSession ? Recovery.WithoutSession : Recovery.None, "Check the BMC.");
    }
}
