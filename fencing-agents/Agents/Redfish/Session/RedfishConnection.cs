using System.Text.Json;
using Cluster.Fencing.Redfish.Http;

namespace Cluster.Fencing.Redfish.Session;

/// <summary>
/// The requests that an action needs, carried out within its deadline in as many sessions as that takes: BMCs drop sessions, have no room for one, or are busy for a moment, and a
/// node must be fenced all the same. What is not mended by asking again is not asked again, a wrong password least of all.
/// </summary>
internal sealed class RedfishConnection(
    RedfishOptions options, RedfishLogin login, SecretShield shield, RedfishHttp http, Deadline deadline, CancellationToken cancellation)
{
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_shortTry = TimeSpan.FromSeconds(1);

    /// <summary>Where things are; known once something was asked.</summary>
    public ServiceRoot Root => login.Root;

    /// <summary>The session; empty with basic authentication.</summary>
    public string SessionPath => login.SessionPath;

    /// <summary>So little time is left that silence says less about the service than its answer to the try before.</summary>
    public bool IsTimeShort => deadline.Remaining < s_shortTry;

    /// <summary>The path of a link.</summary>
    /// <exception cref="RedfishException">It is none.</exception>
    public string PathOf(string link) => http.PathOf(link)
        ?? throw new RedfishException(FenceFailure.Device, Recovery.None, $"{options.Bmc} returned the invalid link '{shield.Clean(link)}'. Check its firmware.");

    /// <summary>Logs in, if that has not been done.</summary>
    public Task LoginAsync() => AgainAsync(() => login.EnsureAsync(deadline, cancellation), lasting: true);

    /// <summary>Reads a resource.</summary>
    /// <exception cref="RedfishException">It can't be read, or is no JSON object.</exception>
    public async Task<JsonElement> ReadAsync(string link)
    {
        JsonElement? read = null;
        await AgainAsync(
            async () =>
            {
                var answer = await AskAsync(HttpMethod.Get, link, body: null).ConfigureAwait(false);
                read = answer.TryObject() ?? throw NoJson(link);
            },
            lasting: true).ConfigureAwait(false);
        return read!.Value;
    }

    /// <summary>Asks for something once; only a lost session is opened again for it.</summary>
    /// <param name="method">HTTP's method.</param>
    /// <param name="link">What it is asked of.</param>
    /// <param name="body">JSON; null for none.</param>
    public async Task<RedfishAnswer> AskOnceAsync(HttpMethod method, string link, byte[]? body)
    {
        RedfishAnswer? answer = null;
        await AgainAsync(async () => answer = await AskAsync(method, link, body).ConfigureAwait(false), lasting: false).ConfigureAwait(false);
        return answer!;
    }

    /// <summary>
    /// Asks once for an optional resource and takes any answer, also one that says that the session is over. It gets a quarter
    /// of the time that is left, so that a resource that hangs does not keep the node from being fenced.
    /// </summary>
    public async Task<RedfishAnswer> LookAsync(string link)
    {
        await login.EnsureAsync(deadline, cancellation).ConfigureAwait(false);
        var request = new RedfishRequest(HttpMethod.Get, PathOf(link), null, login.Header);
        return await http.SendAsync(request, new Deadline(deadline.Remaining / 4), cancellation).ConfigureAwait(false);
    }

    /// <summary>How long to wait before something is asked again, given what the service said and what time is left; null when there is none left.</summary>
    public TimeSpan? PauseFor(RedfishException error, TimeSpan usual)
    {
        var wait = error.Wait is { } asked && asked > usual ? asked : usual;
        var left = deadline.Remaining;

        // A service that wants to be left alone for longer than there is time is asked in the middle of what is left: the node must go off.
        wait = wait < left ? wait : left / 2;
        return wait >= s_firstPause ? wait : null;
    }

    private async Task AgainAsync(Func<Task> step, bool lasting)
    {
        var renewed = false;
        RedfishException? cause = null;
        for (var pause = s_firstPause; ; pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, s_longestPause.Ticks)))
        {
            var isShort = IsTimeShort;
            try
            {
                await step().ConfigureAwait(false);
                return;
            }
            catch (RedfishException error) when (error.Recovery == Recovery.NewSession && !renewed)
            {
                renewed = true;
                login.Forget();
            }
            catch (RedfishException error) when (error.Recovery == Recovery.NewSession)
            {
                throw new RedfishException(
                    FenceFailure.Privilege, Recovery.None, $"{error.Message} A new session gets the same answer: check that the account may do this over Redfish.");
            }
            catch (RedfishException error) when (lasting && error.Recovery == Recovery.Repeat)
            {
                // A last try that the deadline cut short says less than the one before.
                cause = error.IsSilence && isShort ? cause ?? error : error;
                if (PauseFor(error, pause) is not { } wait)
                {
                    throw cause;
                }

                renewed = false;
                await Task.Delay(wait, cancellation).ConfigureAwait(false);
            }
        }
    }

    private async Task<RedfishAnswer> AskAsync(HttpMethod method, string link, byte[]? body)
    {
        await login.EnsureAsync(deadline, cancellation).ConfigureAwait(false);
        var request = new RedfishRequest(method, PathOf(link), body, login.Header);
        var answer = await http.SendAsync(request, deadline, cancellation).ConfigureAwait(false);
        if (answer.Succeeded)
        {
            login.Worked();
            return answer;
        }

        var refusal = Refusal.From(options.Bmc, request, answer, login.IsBasic, canSpareSession: false, shield);
        throw login.IsBasic && refusal.Failure == FenceFailure.Authentication ? login.BasicRefused(refusal) : refusal;
    }

    private RedfishException NoJson(string link) => new(
        FenceFailure.Device, Recovery.Repeat, $"{options.Bmc} answered GET {shield.Clean(link)} with something other than a JSON object. Check that the address is a Redfish service.");
}
