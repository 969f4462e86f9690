using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Sessions, passwords and locked accounts.</summary>
internal sealed class Gatekeeper(SimulatorOptions options, RedfishFaults faults)
{
    private readonly List<RedfishSession> _sessions = [];
    private readonly Dictionary<string, (int Wrong, long Since)> _wrong = new(StringComparer.Ordinal);
    private int _next = 1;

    public IReadOnlyList<RedfishSession> Sessions => _sessions;

    public int Opened { get; private set; }

    /// <summary>How many wrong passwords it was shown.</summary>
    public int Refused { get; private set; }

    public bool IsLocked(string user) =>
        options.LockoutThreshold > 0 && _wrong.TryGetValue(user, out var wrong) && wrong.Wrong >= options.LockoutThreshold
            && Stopwatch.GetElapsedTime(wrong.Since) < options.LockoutDuration;

    /// <summary>Who a request comes from; null when it does not show that.</summary>
    public Caller? Recognise(IHeaderDictionary headers)
    {
        if (headers.TryGetValue("X-Auth-Token", out var token))
        {
            if (_sessions.Find(each => each.Token == token) is not { } session)
            {
                return null;
            }

            if (faults.ForgetSessionAfter > 0 && ++session.Requests > faults.ForgetSessionAfter)
            {
                _sessions.Remove(session);
                return null;
            }

            return new Caller(session.User, session);
        }

        if (faults.RefusesBasic || headers.Authorization.FirstOrDefault() is not { } basic || !basic.StartsWith("Basic ", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var pair = Encoding.UTF8.GetString(Convert.FromBase64String(basic[6..])).Split(':', 2);
        return pair.Length == 2 && Check(pair[0], pair[1]) is { } user ? new Caller(user, null) : null;
    }

    /// <summary>POST to the collection of sessions.</summary>
    public Reply Open(JsonObject? body, string path, Func<string, string> location)
    {
        var name = Text(body, "UserName");
        if (name is null || Text(body, "Password") is not { } password)
        {
            return ErrorBodies.Error(400, "ActionParameterMissing", "POST", name is null ? "UserName" : "Password");
        }

        if (Check(name, password) is not { } user)
        {
            return ErrorBodies.Error(401, "ResourceAtUriUnauthorized", path, "Invalid username or password");
        }

        if (_sessions.Count >= options.MostSessions)
        {
            var (status, key) = faults.NoRoom;
            return key.Length == 0 ? new Reply(status) : ErrorBodies.Error(status, key);
        }

        if (faults.WantsNewPassword)
        {
            return ErrorBodies.Error(403, "PasswordChangeRequired", "/redfish/v1/AccountService/Accounts/1");
        }

        var session = new RedfishSession(
            (_next++).ToString(CultureInfo.InvariantCulture), Convert.ToHexString(RandomNumberGenerator.GetBytes(16)), user);
        _sessions.Add(session);
        Opened++;
        return new Reply(201, Describe(session))
        {
            Headers = { ["X-Auth-Token"] = session.Token, ["Location"] = location($"/redfish/v1/SessionService/Sessions/{session.Id}") },
        };
    }

    public bool Close(string id) => _sessions.RemoveAll(each => each.Id == id) > 0;

    /// <summary>All sessions are over, as after a restart of the service.</summary>
    public void CloseAll() => _sessions.Clear();

    public static JsonObject Describe(RedfishSession session) => new()
    {
        ["@odata.id"] = $"/redfish/v1/SessionService/Sessions/{session.Id}",
        ["@odata.type"] = "#Session.v1_7_1.Session",
        ["Id"] = session.Id,
        ["Name"] = "User Session",
        ["UserName"] = session.User.Name,
        ["SessionType"] = "Redfish",
        ["Password"] = null,
    };

    private static string? Text(JsonObject? body, string name) =>
        body?[name] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    private RedfishUser? Check(string name, string password)
    {
        if (IsLocked(name))
        {
            Refused++;
            return null;
        }

        var user = options.Users.FirstOrDefault(each => each.Name == name && each.Password == password);
        if (user is null)
        {
            Refused++;
            _wrong[name] = (_wrong.GetValueOrDefault(name).Wrong + 1, Stopwatch.GetTimestamp());
            return null;
        }

        _wrong.Remove(name);
        return user;
    }
}
