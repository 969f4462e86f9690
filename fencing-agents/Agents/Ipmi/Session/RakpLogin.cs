using System.Diagnostics;
using System.Security.Cryptography;
using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// RAKP 1 to 4 in a session that the BMC has granted. Nothing that the BMC sends is trusted before its proof has been checked.
/// However the login fails, the session is given back.
/// </summary>
internal sealed class RakpLogin(
    UdpChannel channel,
    HalfOpenSessions halfOpen,
    IpmiOptions options,
    OfferAnswer granted,
    TimeSpan timeout,
    CancellationToken cancellation)
{
    private const int Tries = 2;
    private const string CheckLogin = "Check 'user' and the secret in 'password'.";

    private readonly CipherSuite _suite = granted.Offer.Suite;
    private readonly uint _bmcSession = granted.Reply.BmcSession ?? 0;
    private readonly byte _role = (byte)(SetupMessages.NameOnlyLookup | options.Privilege);
    private readonly byte[] _paddedUser = [.. options.User, .. new byte[IpmiOptions.LongestUser - options.User.Length]];
    private LoginForm _form = granted.Offer.Form;
    private byte _releaseStatus = RmcpStatus.NoResources;

    // Set while the BMC may have activated the session: only Close Session ends it then.
    private IpmiSession? _mayBeActive;

    /// <summary>The session, at privilege level "user".</summary>
    public async Task<IpmiSession> RunAsync(IpmiCredentials credentials)
    {
        halfOpen.InUse = _bmcSession;
        try
        {
            if (granted.Reply.OpenedWith(_suite) is null)
            {
                throw Broken(
                    Recovery.None, $"answered Open Session with other algorithms than cipher suite {_suite.Id}, or truncated");
            }

            var exchange = await IdentifyAsync(credentials.Password).ConfigureAwait(false);
            return await ActivateAsync(exchange, credentials).ConfigureAwait(false);
        }
        catch when (_bmcSession != 0)
        {
            _mayBeActive?.Close();
            halfOpen.Release(_bmcSession, _releaseStatus);
            halfOpen.InUse = 0;
            throw;
        }
    }

    private async Task<RakpExchange> IdentifyAsync(byte[] password)
    {
        var consoleRandom = RandomNumberGenerator.GetBytes(16);
        var user = _form == LoginForm.PaddedName ? _paddedUser : options.User;
        var reply = await StepAsync(
            PayloadType.Rakp1, tag => SetupMessages.Rakp1(tag, _bmcSession, consoleRandom, _role, user)).ConfigureAwait(false);
        if (reply.Status != RmcpStatus.Ok)
        {
            throw Refused(reply.Status);
        }

        var (random, guid, proof) = reply.Rakp2(_suite)
            ?? throw Broken(Recovery.Reconnect, "sent a truncated RAKP 2 message");
        var nonces = new RakpNonces(granted.ConsoleSession, _bmcSession, consoleRandom, random, guid);
        foreach (var (name, form) in new[] { (user, _form), (_paddedUser, LoginForm.PaddedName) })
        {
            var exchange = new RakpExchange(_suite, nonces, _role, name);
            if (RakpExchange.Matches(proof, exchange.BmcProof(password)))
            {
                _form = form;
                return exchange;
            }
        }

        // No other suite or form is tried: repeating a wrong password locks accounts.
        _releaseStatus = RmcpStatus.WrongProof;
        throw new IpmiException(FenceFailure.Authentication, Recovery.None,
            $"{options.Bmc} refused the login: the password is wrong for this user. {CheckLogin}");
    }

    private async Task<IpmiSession> ActivateAsync(RakpExchange exchange, IpmiCredentials credentials)
    {
        var sessionKey = exchange.SessionKey(credentials.BmcKey ?? credentials.Password);
        var cipher = new SessionCipher(_suite, exchange.DerivedKey(sessionKey, 1), exchange.DerivedKey(sessionKey, 2));
        var session = new IpmiSession(channel, cipher, options, granted.ConsoleSession, _bmcSession, exchange.SystemGuid, _suite);
        var ownProof = (_form == LoginForm.Standard ? exchange : exchange.For(options.Privilege, options.User))
            .ConsoleProof(credentials.Password);
        _mayBeActive = session;
        var reply = await StepAsync(
            PayloadType.Rakp3, tag => SetupMessages.Rakp3(tag, RmcpStatus.Ok, _bmcSession, ownProof)).ConfigureAwait(false);
        if (reply.Status != RmcpStatus.Ok)
        {
            _mayBeActive = null;
            throw RmcpStatus.RefusesRole(reply.Status) || reply.Status == RmcpStatus.UnknownUser
                ? Refused(reply.Status)
                : BrokenOff(reply);
        }

        var proof = reply.Rakp4(_suite) ?? throw Broken(Recovery.Reconnect, "sent a truncated RAKP 4 message");
        if (RakpExchange.Matches(proof, exchange.SessionProof(sessionKey)))
        {
            return session;
        }

        CloseWithoutKey(exchange, credentials, proof);
        throw new IpmiException(FenceFailure.Authentication, Recovery.None,
            $"{options.Bmc} accepted the password but derived another session key. " + (credentials.BmcKey is null
                ? "If it has a BMC key (K_g), set 'bmcKey'."
                : "Check the secret in 'bmcKey', or remove the parameter if the BMC has no key (K_g)."));
    }

    // A BMC without K_g is not used when one is configured, but its session can be closed with the key that it did derive.
    private void CloseWithoutKey(RakpExchange exchange, IpmiCredentials credentials, byte[] proof)
    {
        var key = exchange.SessionKey(credentials.Password);
        var cipher = new SessionCipher(_suite, exchange.DerivedKey(key, 1), exchange.DerivedKey(key, 2));
        _mayBeActive = RakpExchange.Matches(proof, exchange.SessionProof(key))
            ? new IpmiSession(channel, cipher, options, granted.ConsoleSession, _bmcSession, exchange.SystemGuid, _suite)
            : null;
    }

    private async Task<SetupReply> StepAsync(PayloadType asked, Func<byte, byte[]> message)
    {
        var started = Stopwatch.GetTimestamp();
        List<byte> tags = [];
        try
        {
            for (var wait = timeout; tags.Count < Tries; wait *= 2)
            {
                tags.Add(halfOpen.NextTag());
                var packet = SetupPacket.Encode(asked, message(tags[^1]));
                var reply = await channel.TryAsync(packet, Recognise, wait, cancellation).ConfigureAwait(false);
                if (reply is not null && IsSuperseded(reply))
                {
                    // The BMC is only slow, and needs about as long again for the repeat.
                    var again = Stopwatch.GetElapsedTime(started) * 2;
                    reply = await channel.TryAsync(null, RecogniseLast, again, cancellation).ConfigureAwait(false);
                }

                if (reply is not null)
                {
                    return reply;
                }
            }
        }
        catch (IpmiException error) when (error.IsOutOfTime)
        {
            // Reported below, with the step.
        }

        var step = asked == PayloadType.Rakp1 ? "RAKP 1" : "RAKP 3";
        throw new IpmiException(FenceFailure.TimedOut, Recovery.Reconnect,
            $"{options.Bmc} did not answer {step} of the login with cipher suite {_suite.Id} in time. "
            + "Check its load and the network.")
        {
            MayBeSuite = true,
            RetryAs = asked == PayloadType.Rakp3 ? LoginForm.PlainRole : null,
        };

        SetupReply? Recognise(byte[] packet) =>
            SetupPacket.TryDecode(packet, asked + 1, out var payload)
            && SetupReply.Decode(payload) is { } reply
            && tags.Exists(tag => reply.Answers(tag, granted.ConsoleSession)) ? reply : null;

        SetupReply? RecogniseLast(byte[] packet) => Recognise(packet) is { } reply && !IsSuperseded(reply) ? reply : null;

        // A BMC that answers a repeated RAKP 1 draws new random bytes and forgets its first answer.
        bool IsSuperseded(SetupReply reply) =>
            asked == PayloadType.Rakp1 && reply.Status == RmcpStatus.Ok && reply.Tag != tags[^1] && tags.Contains(reply.Tag);
    }

    private IpmiException Refused(byte status)
    {
        var failure = RmcpStatus.OfUserRefusal(status);
        var advice = failure switch
        {
            FenceFailure.Authentication => CheckLogin,
            FenceFailure.Privilege => "Give the user the operator privilege on the BMC's LAN channel, or change 'privilege'.",
            _ => "Check the BMC's log and its open sessions.",
        };
        return new IpmiException(failure, RmcpStatus.IsPassing(status) ? Recovery.Reconnect : Recovery.None,
            $"{options.Bmc} refused the login: {RmcpStatus.Text(status)} (0x{status:X2}). {advice}")
        {
            MayBeSuite = !RmcpStatus.RefusesName(status),
            RetryAs = RmcpStatus.RefusesName(status) ? LoginForm.PaddedName : null,
        };
    }

    // The BMC proved in RAKP 2 that it has our password, so it computes our proof differently or has dropped the session.
    private IpmiException BrokenOff(SetupReply reply) => new(FenceFailure.Device, Recovery.Reconnect,
        $"{options.Bmc} aborted the session set-up at RAKP 3: {RmcpStatus.Text(reply.Status)} (0x{reply.Status:X2}). "
        + "Check its log.")
    {
        MayBeSuite = true,
        RetryAs = LoginForm.PlainRole,
    };

    private IpmiException Broken(Recovery recovery, string what) =>
        new(FenceFailure.Device, recovery, $"{options.Bmc} {what}. Update its firmware.") { MayBeSuite = true };
}
