using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Cluster.Consensus;
using Cluster.Tests.Search;

namespace Cluster.Membership.Tests;

/// <summary>How often each thing may happen in a <see cref="TurnSearch"/>.</summary>
internal sealed record TurnBounds(int Requests, int Offers, int Waits, int Changes, int Orders, int Restarts);

/// <summary>
/// Every interleaving of two real <see cref="TurnAgreement"/>s (L9). A message that was sent may arrive at any later step, again,
/// or never, which covers cuts in either direction. A node that takes no step while time passes is paused.
/// </summary>
/// <remarks>
/// In each state, contact may be lost for good. So the check looks ahead: no moment at which one node may have an order under way
/// can be such a moment of the other, however the two clocks run within their bound.
/// </remarks>
internal sealed class TurnSearch(ToleranceMutations mutant) : IModel<TurnSearch.State, TurnSearch.Step>
{
    private const double Rate = 1.11;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_turn = TimeSpan.FromSeconds(23);
    private static readonly TimeSpan s_instant = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan s_lookAhead = TimeSpan.FromSeconds(270);

    // Within the first turn's spare time, and into the second turn.
    private static readonly int[] s_waits = [4, 33];

    private static readonly TurnSchedule[] s_schedules =
    [
        new(LowerIsFirst: true, TimeSpan.FromSeconds(6), s_turn, s_turn, Rate),
        new(LowerIsFirst: false, TimeSpan.FromSeconds(6), s_turn, s_turn, Rate),
        new(LowerIsFirst: true, TimeSpan.FromSeconds(30), 2 * s_turn, s_turn, Rate),
    ];

    private readonly Fingerprint _fingerprint = new(_ => false, each => each);
    private readonly HashSet<ulong> _checked = [];

    internal enum Kind
    {
        Request,
        Deliver,
        Wait,
        Change,
        Order,
        RestartInPlace,
        Crash,
    }

    /// <summary>The number of states, and the steps to a broken invariant if there are any.</summary>
    public static (long States, Counterexample? Broken) Run(TurnBounds bounds, ToleranceMutations mutant = default)
    {
        TurnSearch search = new(mutant);
        Explorer<State, Step> explorer = new(search);
        Counterexample? broken = null;
        for (int schedule = 0; schedule < 2 && broken is null; schedule++)
        {
            Node lower = search.Start(0, 1000, new MonotonicTime(1_000_000_000_000));
            Node higher = search.Start(1, 2000, new MonotonicTime(7_000_000_000_000));
            broken = explorer.Explore(new State([lower, higher], [], 0, schedule, bounds));
        }

        return (explorer.States, broken);
    }

    public void ListSteps(in State state, List<Step> into)
    {
        TurnBounds left = state.Left;
        Add(left.Requests, new Step(Kind.Request, 1, 0));
        for (int at = 0; at < state.Sent.Length; at++)
        {
            Add(1, new Step(Kind.Deliver, state.Sent[at] is TurnRequest ? 0 : 1, at));
        }

        for (int schedule = 0; schedule < s_schedules.Length; schedule++)
        {
            Add(schedule == state.Schedule || left.Offers == 0 ? 0 : left.Changes, new Step(Kind.Change, 0, schedule));
        }

        for (int side = 0; side < 2; side++)
        {
            Node node = state.Nodes[side];
            Array.ForEach(s_waits, seconds => Add(left.Waits, new Step(Kind.Wait, side, seconds)));
            Add(node.Agreement.NextStart(node.Now, s_deadline) == node.Now ? left.Orders : 0, new Step(Kind.Order, side, 0));
            Add(left.Restarts, new Step(Kind.RestartInPlace, side, 0));
            Add(left.Restarts, new Step(Kind.Crash, side, 0));
        }

        void Add(int times, Step step)
        {
            if (times > 0)
            {
                into.Add(step);
            }
        }
    }

    public State Take(in State state, Step step)
    {
        (TurnBounds left, Node node) = (state.Left, state.Nodes[step.Side]);
        switch (step.Kind)
        {
            case Kind.Change:
                return state with { Schedule = step.Value, Left = left with { Changes = left.Changes - 1 } };
            case Kind.Wait:
                TimeSpan slow = TimeSpan.FromSeconds(step.Value);
                ImmutableArray<Node> later =
                    [.. state.Nodes.Select(each => each with { Now = each.Now + (each == node ? slow * Rate : slow) })];
                return state with { Nodes = later, Left = left with { Waits = left.Waits - 1 } };
            case Kind.Order:
                node = node with { OrderEnds = node.Now + s_deadline, BusyUntil = node.Now + s_deadline };
                return With(state, step.Side, node) with { Left = left with { Orders = left.Orders - 1 } };
            case Kind.RestartInPlace or Kind.Crash:
                node = Restarted(node, step, left.Restarts);
                return With(state, step.Side, node) with { Left = left with { Restarts = left.Restarts - 1 } };
            default:
                return Communicate(state, step);
        }
    }

    public void Check(in State state)
    {
        if (_checked.Add(HashOf(state.Nodes)))
        {
            RequireApart(state.Nodes[0], state.Nodes[1], "n1");
            RequireApart(state.Nodes[1], state.Nodes[0], "n2");
        }
    }

    public ulong Hash(in State state)
    {
        TurnBounds left = state.Left;
        ulong hash = Fingerprint.Mix(HashOf(state.Nodes), state.SentHash);
        int[] counts = [state.Schedule, left.Requests, left.Offers, left.Waits, left.Changes, left.Orders, left.Restarts];
        foreach (int count in counts)
        {
            hash = Fingerprint.Mix(hash, (ulong)count);
        }

        return hash;
    }

    public string Describe(in State state, Step step) => step.Kind switch
    {
        Kind.Deliver => $"n{step.Side + 1} receives {state.Sent[step.Value]}",
        Kind.Wait => $"{step.Value} s pass, in which the clock of n{step.Side + 1} runs fast",
        Kind.Change => $"n1 now wants {s_schedules[step.Value]}",
        _ => $"n{step.Side + 1}: {step.Kind}",
    };

    /// <summary>Two sets of intervals overlap only if an interval of one of them begins within the other.</summary>
    private static void RequireApart(Node one, Node other, string name)
    {
        IEnumerable<MonotonicTime> beginnings = one.Agreement.Bindings.SelectMany(binding => binding.Schedule.Turns()
            .Select(turn => binding.Latest + turn.From).TakeWhile(from => from < one.Now + s_lookAhead));
        foreach (MonotonicTime from in beginnings.Where(each => each > one.Now).Append(one.Now))
        {
            if (from + s_instant >= one.OrderEnds && one.Agreement.NextStart(from, s_instant) != from)
            {
                continue;
            }

            MonotonicTime earliest = other.Now + ((from - one.Now) / Rate) + s_instant;
            MonotonicTime latest = other.Now + ((from - one.Now) * Rate) + s_instant;
            if (earliest < other.OrderEnds || other.Agreement.NextStart(earliest, s_instant) <= latest)
            {
                throw new InvalidOperationException(
                    $"L9: in {(from - one.Now).TotalSeconds:0.###} s by the clock of {name}, both may have an order under way");
            }
        }
    }

    private static ulong HashOf(ImmutableArray<Node> nodes)
    {
        ulong hash = 1;
        foreach (Node node in nodes)
        {
            hash = Fingerprint.Mix(Fingerprint.Mix(hash, node.AgreementHash), (ulong)node.Now.Nanoseconds);
            hash = Fingerprint.Mix(hash, (ulong)MonotonicTime.Max(node.OrderEnds, node.Now).Nanoseconds);
            hash = Fingerprint.Mix(hash, (ulong)MonotonicTime.Max(node.BusyUntil, node.Now).Nanoseconds);
        }

        return hash;
    }

    private static State With(State state, int side, Node node) => state with { Nodes = state.Nodes.SetItem(side, node) };

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "MemberwiseClone")]
    private static extern object Copy(object original);

    private State Communicate(State state, Step step)
    {
        (TurnBounds left, Node node) = (state.Left, state.Nodes[step.Side]);
        var agreement = (TurnAgreement)Copy(node.Agreement);
        MembershipMessage? sent = null;
        switch (step.Kind == Kind.Request ? null : state.Sent[step.Value])
        {
            case TurnOffer offer:
                agreement.Consider(offer, node.BusyUntil, node.Now);
                break;
            case TurnRequest request:
                // Beyond the bound, the offer is lost.
                sent = agreement.Answer(request, s_schedules[state.Schedule], node.BusyUntil, node.Now);
                (sent, left) = left.Offers > 0 ? (sent, left with { Offers = left.Offers - 1 }) : (null, left);
                break;
            default:
                (sent, left) = (agreement.Request(default, node.Now), left with { Requests = left.Requests - 1 });
                break;
        }

        state = With(state, step.Side, node with { Agreement = agreement, AgreementHash = (ulong)_fingerprint.Of(agreement) });
        return sent is null || state.Sent.Contains(sent)
            ? state with { Left = left }
            : state with { Left = left, Sent = state.Sent.Add(sent), SentHash = state.SentHash + (ulong)_fingerprint.Of(sent) };
    }

    private Node Start(int side, ulong nonce, MonotonicTime now, IReadOnlyList<TurnBinding>? inherited = null)
    {
        TurnAgreement agreement = new(new NodeId((uint)side + 1), new NodeId(2 - (uint)side), nonce, mutant)
        {
            Bindings = inherited ?? [],
        };
        return new Node(agreement, (ulong)_fingerprint.Of(agreement), now, MonotonicTime.DistantPast, MonotonicTime.DistantPast);
    }

    /// <summary>The next daemon finds the intent on disk, and not when its order was given.</summary>
    private Node Restarted(Node node, Step step, int number) =>
        Start(step.Side, (ulong)(10_000 * number), node.Now, step.Kind == Kind.Crash ? null : node.Agreement.Bindings) with
        {
            OrderEnds = node.OrderEnds,
            BusyUntil = node.BusyUntil > node.Now ? node.Now + s_turn : MonotonicTime.DistantPast,
        };

    /// <summary>A daemon, its clock, when its device has acted at the latest, and what it believes of that.</summary>
    internal sealed record Node(
        TurnAgreement Agreement, ulong AgreementHash, MonotonicTime Now, MonotonicTime OrderEnds, MonotonicTime BusyUntil);

    internal sealed record State(
        ImmutableArray<Node> Nodes, ImmutableArray<MembershipMessage> Sent, ulong SentHash, int Schedule, TurnBounds Left);

    internal readonly record struct Step(Kind Kind, int Side, int Value);
}
