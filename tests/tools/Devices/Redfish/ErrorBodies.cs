using System.Globalization;
using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Errors as DSP0266, 8.6 has them, with messages of the registry Base.</summary>
internal static class ErrorBodies
{
    public const string Registry = "Base.1.18";

    /// <summary>The messages that the service uses: text, severity, resolution.</summary>
    public static readonly IReadOnlyDictionary<string, (string Text, string Severity, string Resolution)> Messages =
        new Dictionary<string, (string, string, string)>(StringComparer.Ordinal)
        {
            ["Success"] = ("The request completed successfully.", "OK", "None."),
            ["GeneralError"] = ("A general error has occurred.", "Critical", "See the resolution information in the error."),
            ["NoValidSession"] = ("There is no valid session established.", "Critical", "Establish a session before attempting any operations."),
            ["ResourceAtUriUnauthorized"] = ("While accessing the resource at '%1', the service received an authorization error '%2'.", "Critical", "Check the access of the service to the URI."),
            ["InsufficientPrivilege"] = ("There are insufficient privileges for the account or credentials.", "Critical", "Use an account that has the privileges."),
            ["PasswordChangeRequired"] = ("The password must be changed at '%1'.", "Critical", "Change the password."),
            ["SessionLimitExceeded"] = ("The session establishment failed: there are too many simultaneous sessions.", "Critical", "Close other sessions."),
            ["CreateLimitReachedForResource"] = ("No more of this resource can be created.", "Critical", "Delete one."),
            ["OemSeatsTaken"] = ("The maximum number of user sessions is reached.", "Critical", "Log out."),
            ["OemFailure"] = ("It did not work.", "Critical", "None."),
            ["ResourceMissingAtURI"] = ("The resource at the URI '%1' was not found.", "Critical", "Give a URI that exists."),
            ["OperationNotAllowed"] = ("The HTTP method is not allowed on this resource.", "Critical", "None."),
            ["MalformedJSON"] = ("The request body was malformed JSON.", "Critical", "Send JSON."),
            ["ActionNotSupported"] = ("The action %1 is not supported by the resource.", "Critical", "Use an action that it supports."),
            ["ActionParameterMissing"] = ("The action %1 requires the parameter %2.", "Critical", "Send it."),
            ["ActionParameterUnknown"] = ("The action %1 was sent the unknown parameter %2.", "Warning", "Leave it out."),
            ["ActionParameterValueNotInList"] = ("The value '%1' for the parameter %2 in the action %3 is not in the list of values.", "Warning", "Take one from the list."),
            ["ResourceInUse"] = ("The resource is in use.", "Warning", "Try again later."),
            ["ResourceInStandby"] = ("The resource is in standby.", "Critical", "Bring it into the right power state."),
            ["ServiceTemporarilyUnavailable"] = ("The service is temporarily unavailable. Retry in %1 seconds.", "Critical", "Wait."),
        };

    public static Reply Error(int status, string key, params string[] arguments) => new(status, new JsonObject
    {
        ["error"] = new JsonObject
        {
            ["code"] = $"{Registry}.{key}",
            ["message"] = Text(key, arguments),
            ["@Message.ExtendedInfo"] = new JsonArray(Message(key, arguments)),
        },
    });

    public static JsonObject Message(string key, params string[] arguments) => new()
    {
        ["@odata.type"] = "#Message.v1_2_1.Message",
        ["MessageId"] = $"{Registry}.{key}",
        ["Message"] = Text(key, arguments),
        ["MessageArgs"] = new JsonArray([.. arguments.Select(each => JsonValue.Create(each))]),
        ["MessageSeverity"] = Messages[key].Severity,
        ["Resolution"] = Messages[key].Resolution,
    };

    private static string Text(string key, string[] arguments)
    {
        var text = Messages[key].Text;
        for (var at = 0; at < arguments.Length; at++)
        {
            text = text.Replace(string.Create(CultureInfo.InvariantCulture, $"%{at + 1}"), arguments[at], StringComparison.Ordinal);
        }

        return text;
    }
}
