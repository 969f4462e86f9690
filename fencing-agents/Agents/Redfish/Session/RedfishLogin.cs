using System.Text;
using System.Text.Json.Nodes;
using Cluster.Fencing.Redfish.Http;
using Cluster.Fencing.Redfish.Model;

namespace Cluster.Fencing.Redfish.Session;

/// <summary>Shows the service who asks (DSP0266, 13.3), and says farewell: BMCs have room for a handful of sessions, and forget one only after half an hour.</summary>
internal sealed class RedfishLogin(
    RedfishOptions options, string password, LoginPurpose purpose, LoginGuard guard, SecretShield shield, RedfishHttp http)
{
    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(2);

    private readonly List<RedfishRequest> _opened = [];
    private bool _rootSeen;
    private bool _needsSession;
    private RedfishException? _noSession;
    private KeyValuePair<string, string>? _header;

    public ServiceRoot Root { get; private set; } = ServiceRoot.From(null);

    /// <summary>Where the session is; empty when there is none.</summary>
    public string SessionPath { get; private set; } = "";

    /// <summary>Whether user and password go with each request.</summary>
    public bool IsBasic { get; private set; }

    /// <summary>Whether the service took user and password, or the session that it gave for them.</summary>
    public bool WasAccepted { get; private set; }

    /// <summary>Whether the service was there.</summary>
    public bool WasReached { get; private set; }

    /// <summary>What shows who asks.</summary>
    public KeyValuePair<string, string>? Header => _header;

    private bool CanSpareSession => options.Authentication == AuthenticationKind.Auto && !_needsSession;

    /// <summary>Logs in, if that has not been done.</summary>
    /// <exception cref="RedfishException">That did not succeed.</exception>
    public async Task EnsureAsync(Deadline deadline, CancellationToken cancellation)
    {
        if (_header is not null)
        {
            return;
        }

        await FindRootAsync(deadline, cancellation).ConfigureAwait(false);
        if (!_needsSession && guard.Hold(password, purpose) is var hold && hold > TimeSpan.Zero)
        {
            throw new RedfishException(
                FenceFailure.Authentication, Recovery.None,
                $"{options.Bmc} refused user '{options.User}' a moment ago, and is not asked again for {Math.Ceiling(hold.TotalSeconds):0} s, so that it does not lock the account. Correct user or password.");
        }

        if (options.Authentication == AuthenticationKind.Session || (options.Authentication == AuthenticationKind.Auto && Root.HasSessions && !IsBasic))
        {
            try
            {
                await OpenSessionAsync(deadline, cancellation).ConfigureAwait(false);
                return;
            }
            catch (RedfishException error) when (_needsSession && error.Recovery == Recovery.Repeat)
            {
                throw new RedfishException(
                    error.Failure, Recovery.Repeat, $"{error.Message} It refuses basic authentication too: it is disabled, or the password is wrong.")
                {
                    Wait = error.Wait,
                    IsSilence = error.IsSilence,
                };
            }
            catch (RedfishException error) when (CanSpareSession && error.Recovery is Recovery.WithoutSession or Recovery.Repeat)
            {
                // Basic authentication is tried, also after a lost answer: another POST could fill the session table.
                _noSession = error;
            }
        }

        IsBasic = true;
        _header = KeyValuePair.Create("Authorization", $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{options.User}:{password}"))}");
    }

    /// <summary>A request was answered.</summary>
    public void Worked()
    {
        WasAccepted = true;
        guard.Accepted();
    }

    /// <summary>
    /// Basic authentication was refused. Where it only stood in for a session that may be available later, the BMC may just have
    /// it disabled: the rest of the action waits for a session.
    /// </summary>
    /// <returns>What to throw.</returns>
    public RedfishException BasicRefused(RedfishException error)
    {
        guard.Refused(password, error.Wait);
        if (_noSession is not { } noSession || !(noSession.Recovery == Recovery.Repeat || noSession is { Failure: FenceFailure.Device, Status: > 0 }))
        {
            return error;
        }

        (_needsSession, IsBasic, _header) = (true, false, null);
        return new RedfishException(FenceFailure.Device, Recovery.Repeat, $"{noSession.Message} {error.Message}");
    }

    /// <summary>The session is over, as the service says. It is closed at the end all the same: services say so too where they mean something else.</summary>
    public void Forget()
    {
        if (SessionPath.Length > 0 && _header is { } header)
        {
            _opened.Add(new RedfishRequest(HttpMethod.Delete, SessionPath, null, header));
        }

        _header = null;
        SessionPath = "";
    }

    /// <summary>Ends the sessions, as far as that can be done in a short time. Never fails: a session that is left behind ends by itself.</summary>
    public async Task FarewellAsync()
    {
        Forget();
        var deadline = new Deadline(s_farewell);
        await Task.WhenAll(_opened.ConvertAll(request => CloseAsync(request, deadline))).ConfigureAwait(false);
    }

    private async Task CloseAsync(RedfishRequest request, Deadline deadline)
    {
        for (var attempt = 0; attempt < 2; attempt++)
        {
            try
            {
                var answer = await http.SendAsync(request, deadline, CancellationToken.None).ConfigureAwait(false);
                if (answer.Status is not (409 or 429 or >= 500))
                {
                    return;
                }
            }
            catch (RedfishException)
            {
                // Once more, if there is time.
            }
        }
    }

    private async Task FindRootAsync(Deadline deadline, CancellationToken cancellation)
    {
        if (_rootSeen)
        {
            return;
        }

        var request = new RedfishRequest(HttpMethod.Get, ServiceRoot.Path, null, null);
        var answer = await http.SendAsync(request, deadline, cancellation).ConfigureAwait(false);
        WasReached = true;
        if (!answer.Succeeded && answer.Status is not (401 or 403))
        {
            throw Refusal.From(options.Bmc, request, answer, login: false, canSpareSession: false, shield);
        }

        if (answer.Succeeded)
        {
            var body = answer.TryObject();
            if (body is not { } root || !ServiceRoot.Is(root))
            {
                throw new RedfishException(
                    FenceFailure.Device, Recovery.Repeat, $"{options.Bmc} answered GET {ServiceRoot.Path} with something other than a Redfish service root. Check address and port.");
            }

            Root = ServiceRoot.From(root);
        }

        _rootSeen = true;
    }

    private async Task OpenSessionAsync(Deadline deadline, CancellationToken cancellation)
    {
        var body = new JsonObject { ["UserName"] = options.User, ["Password"] = password };
        var request = new RedfishRequest(HttpMethod.Post, http.PathOf(Root.Sessions) ?? Root.Sessions, Encoding.UTF8.GetBytes(body.ToJsonString()), null);
        var answer = await http.SendAsync(request, deadline, cancellation).ConfigureAwait(false);
        if (!answer.Succeeded)
        {
            var refusal = Refusal.From(options.Bmc, request, answer, login: true, CanSpareSession, shield);
            if (refusal is { Failure: FenceFailure.Authentication, Recovery: Recovery.None })
            {
                guard.Refused(password, refusal.Wait);
            }

            throw refusal;
        }

        if (string.IsNullOrEmpty(answer.Token) || answer.Token.Any(char.IsControl))
        {
            throw new RedfishException(
                FenceFailure.Device, CanSpareSession ? Recovery.WithoutSession : Recovery.None, $"{options.Bmc} opened a session and gave no X-Auth-Token for it. Set authentication: basic.");
        }

        shield.Hide(answer.Token);
        _header = KeyValuePair.Create("X-Auth-Token", answer.Token);
        SessionPath = answer.Location ?? http.PathOf(Fields.Text(answer.TryObject(), "@odata.id")) ?? "";
        WasAccepted = true;
        guard.Accepted();
    }
}
