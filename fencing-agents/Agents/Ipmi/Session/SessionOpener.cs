namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// Sets up a session at one address: makes offers until the BMC grants one, then logs in. An answer to any offer counts, however
/// late. A BMC that answers at once sees only Open Session, RAKP 1 and RAKP 3.
/// </summary>
internal sealed class SessionOpener(
    UdpChannel channel, IpmiOptions options, IpmiCredentials credentials, CancellationToken cancellation)
{
    private const int MaxDoublings = 2;

    private readonly HalfOpenSessions _halfOpen = new(channel, options);
    private readonly BmcSurvey _survey = new(options);
    private int _silences;

    /// <summary>How long a set-up message waits for its answer; longer than a command, because repeating it is costly.</summary>
    private TimeSpan Timeout => options.SetupTimeout * (1 << Math.Min(_silences, MaxDoublings));

    /// <param name="suites">The suites to offer, the best first.</param>
    /// <param name="firstAnswerWithin">When to give up an address that is silent; null when there is no other one.</param>
    /// <exception cref="IpmiException">There is no session, and why.</exception>
    public async Task<IpmiSession> OpenAsync(IReadOnlyList<CipherSuite> suites, TimeSpan? firstAnswerWithin)
    {
        channel.Watch(_halfOpen);
        var plan = new OfferPlan(suites, options);
        try
        {
            while (plan.Next() is { } offer)
            {
                if (await OfferAsync(offer, plan, firstAnswerWithin).ConfigureAwait(false) is { } session)
                {
                    return session;
                }
            }

            if (channel.WasHeard && plan.IsAmbiguous)
            {
                await SurveyAsync().ConfigureAwait(false);
            }
        }
        catch (IpmiException error) when (error.IsOutOfTime && channel.WasHeard)
        {
            // What the BMC answered before the deadline explains more than the deadline does.
        }

        throw channel.WasHeard ? plan.Explain(_survey.Suites) : channel.Silence(Recovery.Reconnect);
    }

    private async Task<IpmiSession?> OfferAsync(Offer offer, OfferPlan plan, TimeSpan? firstAnswerWithin)
    {
        var packet = _halfOpen.Ask(offer);
        while (await AnswerAsync(packet, firstAnswerWithin).ConfigureAwait(false) is { } answer)
        {
            var session = await LoginAsync(answer, plan).ConfigureAwait(false);
            if (session is not null || answer.Offer == offer || plan.IsOver)
            {
                return session;
            }

            packet = null;
        }

        _silences++;
        plan.Unanswered(offer, _survey.Suites);
        return channel.WasHeard || firstAnswerWithin is null ? null : throw channel.Silence(Recovery.Reconnect);
    }

    private async Task<IpmiSession?> LoginAsync(OfferAnswer answer, OfferPlan plan)
    {
        if (answer.Reply.Status != RmcpStatus.Ok)
        {
            plan.Refused(answer.Offer, answer.Reply.Status);
            return null;
        }

        // A BMC works on one packet after the other, so the next answer also waits for the offers that are still pending.
        channel.Pace = answer.Took * 2;
        var expected = answer.Took * (_halfOpen.Pending + 2);
        var login = new RakpLogin(channel, _halfOpen, options, answer, expected > Timeout ? expected : Timeout, cancellation);
        try
        {
            return await login.RunAsync(credentials).ConfigureAwait(false);
        }
        catch (IpmiException error) when (error.MayBeSuite || error.RetryAs is not null)
        {
            _silences += error.Failure == FenceFailure.TimedOut ? 1 : 0;
            plan.Failed(answer.Offer, error);
            return null;
        }
    }

    // Sends the offer once. While it has no answer, only questions that take no session slot are sent.
    private async Task<OfferAnswer?> AnswerAsync(byte[]? packet, TimeSpan? firstAnswerWithin)
    {
        var waiting = new Deadline(TimeSpan.Zero);
        for (var interval = options.Retransmit; ; packet = _survey.Question())
        {
            // A BMC that answers nothing at all is more likely stalled than ignoring the suite: more offers would only queue up.
            var left = (channel.WasHeard ? Timeout : firstAnswerWithin ?? Timeout * 2) - waiting.Elapsed;
            if (left <= TimeSpan.Zero)
            {
                return null;
            }

            var heard = await channel.TryAsync(packet, Hear, interval < left ? interval : left, cancellation).ConfigureAwait(false);
            if (heard is OfferAnswer answer)
            {
                return answer;
            }

            interval *= heard is null && interval < Timeout ? 2 : 1;
        }
    }

    private async Task SurveyAsync()
    {
        for (var missed = 0; missed < 2 && _survey.Question() is { } question;)
        {
            var heard = await channel.TryAsync(question, HearSurvey, channel.Interval, cancellation).ConfigureAwait(false);
            missed += heard is null ? 1 : 0;
        }
    }

    private object? Hear(byte[] packet) => (object?)_halfOpen.Take(packet) ?? HearSurvey(packet);

    private BmcSurvey? HearSurvey(byte[] packet) => _survey.Take(packet) ? _survey : null;
}
