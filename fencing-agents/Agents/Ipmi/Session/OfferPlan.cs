namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// Which offer a BMC gets next, and what to report when none is left. BMCs refuse a suite that they lack with almost any status,
/// or with silence, so every refusal leads to the next offer. Pure.
/// </summary>
internal sealed class OfferPlan(IReadOnlyList<CipherSuite> suites, IpmiOptions options)
{
    private readonly List<Offer> _queue = [.. suites.Select(suite => new Offer(suite))];
    private readonly HashSet<Offer> _answered = [];
    private readonly HashSet<Offer> _repeated = [];
    private readonly Dictionary<CipherSuite, byte> _refusals = [];
    private readonly List<IpmiException> _failures = [];

    /// <summary>Whether the BMC's list of suites could explain the refusals better than their status codes do.</summary>
    public bool IsAmbiguous => _failures.Count == 0 && !AreAllRefused(RmcpStatus.RefusesSuite);

    /// <summary>Whether a login has failed in a way that no other suite can change.</summary>
    public bool IsOver => _failures.Exists(error => !error.MayBeSuite);

    /// <summary>The next offer; null when none is left.</summary>
    public Offer? Next()
    {
        var next = _queue.FirstOrDefault();
        _queue.RemoveAll(offer => offer == next);
        return next;
    }

    /// <summary>An offer got no answer in time. It is made once more, because a packet may have been lost.</summary>
    /// <param name="offer">The offer.</param>
    /// <param name="listed">The suites that the BMC lists; empty when that is not known.</param>
    public void Unanswered(Offer offer, IReadOnlyList<int> listed)
    {
        var isListed = listed.Contains(offer.Suite.Id);
        if ((isListed || listed.Count == 0) && !_answered.Contains(offer) && _repeated.Add(offer))
        {
            _queue.Insert(isListed ? 0 : _queue.Count, offer);
        }
    }

    /// <summary>The BMC refused Open Session.</summary>
    public void Refused(Offer offer, byte status)
    {
        Answered(offer);
        _refusals.TryAdd(offer.Suite, status);
        if (RmcpStatus.RefusesRole(status))
        {
            // Some BMCs tie a suite to one privilege level, and grant it only when the level is left to them.
            Add(offer with { AsksHighestRole = true });
        }
    }

    /// <summary>The BMC granted a session, and the login failed.</summary>
    public void Failed(Offer offer, IpmiException error)
    {
        Answered(offer);
        _failures.Add(error);
        if (!error.MayBeSuite)
        {
            _queue.Clear();
        }

        if (error.RetryAs is { } form && offer.Form == LoginForm.Standard)
        {
            Add(offer with { Form = form });
        }
    }

    /// <summary>Why there is no session.</summary>
    /// <param name="listed">The suites that the BMC lists; empty when that is not known.</param>
    public IpmiException Explain(IReadOnlyList<int> listed)
    {
        if (_failures.Count > 0)
        {
            return _failures.Find(error => !error.MayBeSuite)
                ?? _failures.Find(error => error.Recovery == Recovery.Reconnect)
                ?? _failures[0];
        }

        var answers = string.Join("; ", suites.Select(suite => $"cipher suite {suite.Id}: {AnswerTo(suite)}"));
        var listsNone = listed.Count > 0 && !suites.Any(suite => listed.Contains(suite.Id));
        if (listsNone || AreAllRefused(status => !RmcpStatus.IsBusy(status) && !RmcpStatus.RefusesRole(status)))
        {
            return new IpmiException(FenceFailure.Configuration, Recovery.None,
                $"{options.Bmc} has no common cipher suite with this device ({answers}"
                + $"{(listed.Count > 0 ? $"; it lists {string.Join(", ", listed)}" : "")}). "
                + "Enable suite 17 or 3 there, or change 'cipherSuite'.");
        }

        if (_refusals.Values.Any(RmcpStatus.IsBusy))
        {
            return new IpmiException(FenceFailure.Device, Recovery.Reconnect,
                $"{options.Bmc} has no free session ({answers}). Close its other sessions, and check its cipher suites.");
        }

        return _refusals.Count == suites.Count
            ? new IpmiException(FenceFailure.Privilege, Recovery.None,
                $"{options.Bmc} refused Open Session ({answers}). Allow suite 17 or 3 for this privilege level on the BMC's "
                + "LAN channel, or change 'privilege'.")
            : new IpmiException(FenceFailure.TimedOut, Recovery.Reconnect,
                $"{options.Bmc} answers, but opens no session ({answers}). Check its cipher suites, sessions and load.");
    }

    private string AnswerTo(CipherSuite suite) =>
        _refusals.TryGetValue(suite, out var status) ? $"{RmcpStatus.Text(status)} (0x{status:X2})" : "no answer";

    private bool AreAllRefused(Func<byte, bool> how) => _refusals.Count == suites.Count && _refusals.Values.All(how);

    private void Answered(Offer offer)
    {
        _answered.Add(offer);
        _queue.Remove(offer);
    }

    private void Add(Offer offer)
    {
        if (!_answered.Contains(offer))
        {
            _queue.Add(offer);
        }
    }
}
