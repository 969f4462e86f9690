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

    // RAC0218 is Dell's for the first.
    private static readonly string[] s_noRoom = ["SessionLimitExceeded", "RAC0218", "SessionServiceDisabled"];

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
        RedfishException Because(FenceFailure failure, Recovery recovery, string advice) => new(failure, recovery, $"{asked}. {advice}") { Wait = answer.RetryAfter };

        if (words.Has(s_noRoom))
        {
            return Because(FenceFailure.Device, canSpareSession ? Recovery.WithoutSession : Recovery.Repeat, "Close sessions at the BMC, or set authentication: basic.");
        }

        if (words.Has(s_noPrivilege) || (answer.Status == 403 && !login && !words.Has(s_notLoggedIn)))
        {
            return Because(FenceFailure.Privilege, Recovery.None, "Give the account a role with the privilege ConfigureComponents (Operator).");
        }

        if (login && (answer.Status is 401 or 403 || words.Has(s_badLogin) || words.Has("PasswordChangeRequired")))
        {
            return Because(FenceFailure.Authentication, Recovery.None,
                words.Has("PasswordChangeRequired") ? "The BMC wants the account's password changed first: log in to it by hand."
                : words.Says("locked") || words.Says("delayed") ? "The account is locked for a while: find out who tries wrong passwords, or unlock it at the BMC."
                : "Check user and password; the BMC may also have locked the account after wrong ones.");
        }

        if (answer.Status == 401 || words.Has(s_notLoggedIn))
        {
            return Because(FenceFailure.Authentication, Recovery.NewSession, "The session is over although it was used; check the BMC's session timeout.");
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
            return Because(FenceFailure.Device, canSpareSession && answer.Status >= 500 ? Recovery.WithoutSession : Recovery.Repeat, "It was asked again until the time was over; check the BMC.");
        }

        return Because(FenceFailure.Device, Recovery.None, "Check the BMC.");
    }
}
