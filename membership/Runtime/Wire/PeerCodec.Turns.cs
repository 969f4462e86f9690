using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.Wire;

// The messages with which two nodes agree on their turns.
internal static partial class PeerCodec
{
    public static TurnTerms TermsOf(TurnSchedule schedule) => new()
    {
        LowerIsFirst = schedule.LowerIsFirst,
        ToleratedTicks = schedule.Tolerated.Ticks,
        OfLowerTicks = schedule.OfLower.Ticks,
        OfHigherTicks = schedule.OfHigher.Ticks,
        ClockRateBound = schedule.ClockRateBound,
    };

    /// <summary>Missing terms give a schedule that is not valid.</summary>
    public static TurnSchedule ScheduleOf(TurnTerms? terms) => terms is null
        ? ScheduleOf(new TurnTerms())
        : new(
            terms.LowerIsFirst, new(terms.ToleratedTicks), new(terms.OfLowerTicks), new(terms.OfHigherTicks),
            terms.ClockRateBound);

    private static TurnAsk AskOf(TurnRequest request) => new()
    {
        Question = request.Question,
        AcceptedNonce = request.Accepted.Nonce,
        AcceptedAt = request.Accepted.At.Nanoseconds,
        Claim = (uint)request.Wish.Claim,
        LengthTicks = request.Wish.Length.Ticks,
        KeepsSchedule = request.Wish.KeepsSchedule,
    };

    private static TurnAnswer AnswerOf(TurnOffer offer) => new()
    {
        Question = offer.Question,
        Nonce = offer.Id.Nonce,
        At = offer.Id.At.Nanoseconds,
        Terms = TermsOf(offer.Schedule),
    };

    private static TurnRequest RequestFrom(TurnAsk ask, NodeId from, NodeId to) => new(
        from,
        to,
        ask.Question,
        new OfferId(ask.AcceptedNonce, new MonotonicTime(ask.AcceptedAt)),
        new TurnWish((TurnClaim)ask.Claim, new TimeSpan(ask.LengthTicks), ask.KeepsSchedule));

    private static TurnOffer OfferFrom(TurnAnswer answer, NodeId from, NodeId to) =>
        new(from, to, answer.Question, new OfferId(answer.Nonce, new MonotonicTime(answer.At)), ScheduleOf(answer.Terms));
}
