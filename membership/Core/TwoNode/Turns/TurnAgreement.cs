using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Keeps two nodes on one <see cref="TurnSchedule"/>, although they lose contact at a moment that neither can know (L9).
/// </summary>
/// <remarks>
/// <para>
/// The node with the higher number <em>requests</em> a schedule several times a second. The other <em>offers</em> one that begins
/// at that moment. The first <em>accepts</em> only the answer to its newest request, so the schedule began between the two.
/// </para>
/// <para>
/// Invariant: whatever schedule the higher node keeps, the lower one keeps too. It keeps every offer until it learns that a later
/// one was accepted, and has no turn until it learns of a first one. Neither takes on a schedule in which its order under way
/// would lie outside its turn.
/// </para>
/// </remarks>
internal sealed class TurnAgreement(NodeId self, NodeId peer, ulong nonce, ToleranceMutations mutations)
{
    private const int MaxBindings = 16;

    private TurnBinding[] _bindings = [];
    private bool _isAgreed;
    private (ulong Number, MonotonicTime? OpenSince) _question = (nonce, null);
    private OfferId _accepted;

    /// <summary>What a next daemon on this boot must keep to take turns; empty if this one can take none.</summary>
    public IReadOnlyList<TurnBinding> Bindings
    {
        get => _isAgreed ? _bindings : [];
        set => (_bindings, _isAgreed) = ([.. value], value.Count > 0);
    }

    /// <summary>The last contact of which both nodes know; the distant past if there is none.</summary>
    public MonotonicTime AgreedAt => _bindings.Length > 0 ? _bindings.Min(each => each.Earliest) : MonotonicTime.DistantPast;

    private bool IsLower => self < peer;

    public TurnRequest Request(TurnWish wish, MonotonicTime now)
    {
        _question = (_question.Number + 1, now);
        return new TurnRequest(self, peer, _question.Number, _accepted, wish);
    }

    /// <param name="request">The peer's request.</param>
    /// <param name="wanted">The schedule to offer.</param>
    /// <param name="busyUntil">Until when a device may act on an order of this node.</param>
    /// <param name="now">The time.</param>
    public TurnOffer? Answer(TurnRequest request, TurnSchedule wanted, MonotonicTime busyUntil, MonotonicTime now)
    {
        if (request.Accepted is { At: var at } && request.Accepted.Nonce == nonce)
        {
            _isAgreed = true;
            _bindings =
            [
                .. _bindings.Where(each => each.Latest >= at)
                    .Select(each => each with { Earliest = MonotonicTime.Max(each.Earliest, at) }),
            ];
        }

        if (Mutants.IsOn(mutations, ToleranceMutations.TurnsIgnoreClocks))
        {
            wanted = wanted with { ClockRateBound = 1 };
        }

        TurnSchedule[] kept = Array.ConvertAll(_bindings, each => each.Schedule);
        var offer = new TurnBinding(kept.Length < MaxBindings ? wanted.StepFrom(kept) : kept[^1], now, now);
        if (!Covers(offer, busyUntil, now))
        {
            return null;
        }

        _bindings = _bindings is [.. var earlier, var last] && last.Schedule == offer.Schedule
            ? [.. earlier, last with { Latest = now }]
            : [.. _bindings, offer];
        if (Mutants.IsOn(mutations, ToleranceMutations.AssumePeerAgrees))
        {
            _bindings = [offer];
        }

        return new TurnOffer(self, peer, request.Question, new OfferId(nonce, now), offer.Schedule);
    }

    /// <returns>Whether the offer answers the newest request. Even then it may have been declined.</returns>
    public bool Consider(TurnOffer offer, MonotonicTime busyUntil, MonotonicTime now)
    {
        if (_question is not { OpenSince: { } askedAt } || offer.Question != _question.Number)
        {
            return false;
        }

        _question.OpenSince = null;
        var binding = new TurnBinding(offer.Schedule, askedAt, now);
        if (Mutants.IsOn(mutations, ToleranceMutations.CountTurnsFromArrival))
        {
            binding = binding with { Earliest = now };
        }

        if (Covers(binding, busyUntil, now))
        {
            (_bindings, _isAgreed, _accepted) = ([binding], true, offer.Id);
        }

        return true;
    }

    /// <summary>The earliest start of an order that lies within a turn of this node in each schedule that it keeps.</summary>
    /// <returns>The distant future if there is none. The first <paramref name="unused"/> turns do not count.</returns>
    public MonotonicTime NextStart(MonotonicTime notBefore, TimeSpan length, int unused = 0)
    {
        // Each round passes a turn of some schedule, and those are finite.
        for (MonotonicTime start = notBefore; _isAgreed && start != MonotonicTime.DistantFuture;)
        {
            MonotonicTime latest = start;
            foreach (TurnBinding binding in _bindings)
            {
                latest = MonotonicTime.Max(latest, binding.NextStart(IsLower, start, length, unused));
            }

            if (latest == start)
            {
                return start;
            }

            start = latest;
        }

        return MonotonicTime.DistantFuture;
    }

    private bool Covers(TurnBinding binding, MonotonicTime busyUntil, MonotonicTime now)
    {
        bool covers = busyUntil <= now || binding.NextStart(IsLower, now, busyUntil - now) == now;
        if (Mutants.IsOn(mutations, ToleranceMutations.RenewTurnsDuringOrder))
        {
            covers = true;
        }

        return covers;
    }
}
