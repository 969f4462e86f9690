using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Tests.Search;
using Step = (int Member, Cluster.Locks.Mastering.Tests.Search.MemberInput Input);

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// Three real members and one resource. In each state the oldest message of any link may arrive, and anything may happen that the
/// bounds have left. A message of a later generation waits on its link, as it would in the receiver's channel.
/// <para>
/// Every grant is checked for S6 and S8, and every answer for a user that waits. Wherever no message is under way, the lock space
/// must settle without further help, and must then pass the audit.
/// </para>
/// </summary>
internal sealed class SpaceModel(MemberGraph graph) : IModel<SpaceState, Step>
{
    private const int MaxStepsToSettle = 200;

    private readonly MessageQueues _queues = new();
    private readonly HashSet<(int, int, int, int)> _audited = [];
    private readonly List<Step> _due = [];

    /// <summary>How many different settled states were audited.</summary>
    public int Audits => _audited.Count;

    /// <summary>The first generation after these calls of users, each of which has settled before the next.</summary>
    public SpaceState Start(IEnumerable<Step> calls, SearchBounds bounds)
    {
        SpaceState state = default;
        for (int member = 1; member < RealMember.Successor; member++)
        {
            state.Members[member - 1] = graph.First(member);
        }

        state = Settle(state);
        return calls.Aggregate(state, (before, call) => Settle(Take(before, call))) with { Left = bounds };
    }

    public void ListSteps(in SpaceState state, List<Step> into)
    {
        ListDue(state, into);
        for (int member = 1; member <= SpaceState.Places; member++)
        {
            if (state.Members[member - 1] != 0)
            {
                ListCalls(state, member, into);
                ListFaults(state, member, into);
            }
        }
    }

    public SpaceState Take(in SpaceState state, Step step)
    {
        (int member, MemberInput input) = step;
        SpaceState next = state;
        next.Left = Spend(state.Left, input.Kind);
        switch (input.Kind)
        {
            case InputKind.Restart:
                End(ref next, member);
                return Take(next, (RealMember.Successor, new(InputKind.Start, member)));
            case InputKind.Receive:
                ref int link = ref next.Links[SpaceState.LinkOf(graph.MessageAt(input.Argument).From, member)];
                link = _queues.TailOf(link);
                break;
            case InputKind.Start when input.Argument != 0:
                next.Links[SpaceState.LinkOf(input.Argument, member)] = 0;
                break;
            default:
                break;
        }

        MemberGraph.Outcome outcome = graph.Take(state.Members[member - 1], input);
        next.Members[member - 1] = outcome.Node;
        foreach (int message in outcome.Sent)
        {
            if (graph.MessageAt(message).To is int to && to != state.Departed)
            {
                ref int link = ref next.Links[SpaceState.LinkOf(member, to)];
                link = _queues.Append(link, message);
            }
        }

        foreach (LockCompletion grant in outcome.Grants)
        {
            CheckGrant(ref next, grant);
        }

        return next;
    }

    public void Check(in SpaceState state)
    {
        if (IsSilent(state))
        {
            SpaceState settled = Settle(state);
            int[] nodes = [.. settled.Members];
            if (_audited.Add((nodes[0], nodes[1], nodes[2], nodes[3])))
            {
                LockSpaceAudit.Check([.. nodes.Where(node => node != 0).Select(graph.StateOf)]);
            }
        }
    }

    public ulong Hash(in SpaceState state)
    {
        ulong hash = Fingerprint.Mix(Unsafe.BitCast<SearchBounds, ulong>(state.Left), 0);
        foreach (ulong word in MemoryMarshal.Cast<int, ulong>((ReadOnlySpan<int>)state.Members))
        {
            hash = Fingerprint.Mix(hash, word);
        }

        foreach (ulong word in MemoryMarshal.Cast<int, ulong>((ReadOnlySpan<int>)state.Links))
        {
            hash = Fingerprint.Mix(hash, word);
        }

        return Fingerprint.Mix(Fingerprint.Mix(hash, state.Greatest.Value), state.GreatestExclusive.Value);
    }

    public string Describe(in SpaceState state, Step step) => $"m{step.Member}: " + step.Input switch
    {
        (InputKind.Receive, int message) => graph.MessageAt(message).ToString(),
        (InputKind.Request, int mode) => $"Request {(LockMode)mode}",
        (InputKind.Move, int to) => $"Move to m{to}",
        (InputKind.Convert or InputKind.Cancel or InputKind.Release, int number) => $"{step.Input.Kind} lock {number}",
        _ => step.Input.Kind.ToString(),
    };

    private static bool IsSilent(in SpaceState state) => !((ReadOnlySpan<int>)state.Links).ContainsAnyExcept(0);

    private static SearchBounds Spend(SearchBounds left, InputKind kind) => kind switch
    {
        InputKind.Move => left with { Moves = Less(left.Moves) },
        InputKind.GiveUp => left with { GiveUps = Less(left.GiveUps) },
        InputKind.Request => left with { Requests = Less(left.Requests) },
        InputKind.Convert => left with { Conversions = Less(left.Conversions) },
        InputKind.Cancel => left with { Cancels = Less(left.Cancels) },
        InputKind.Release => left with { Releases = Less(left.Releases) },
        InputKind.Timeout => left with { Timeouts = Less(left.Timeouts) },
        InputKind.Restart => left with { Restarts = Less(left.Restarts) },
        _ => left,
    };

    private static byte Less(byte count) => (byte)Math.Max(0, count - 1);

    // What happens by itself sooner or later.
    private void ListDue(in SpaceState state, List<Step> into)
    {
        int before = into.Count;
        for (int member = 1; member <= SpaceState.Places; member++)
        {
            if (graph[state.Members[member - 1]] is not { } node)
            {
                continue;
            }

            if (node.Generation.Value < (state.Departed == 0 ? 1UL : 2))
            {
                into.Add((member, new(InputKind.Start, state.Departed)));
            }

            for (int from = 1; from <= SpaceState.Places; from++)
            {
                int head = _queues.HeadOf(state.Links[SpaceState.LinkOf(from, member)]);
                if (head >= 0 && graph.MessageAt(head).Generation <= node.Generation)
                {
                    into.Add((member, new(InputKind.Receive, head)));
                }
            }
        }

        // Timers come last, so that a run which takes the first step each time starves nothing.
        bool isSilent = into.Count == before;
        for (int member = 1; member <= SpaceState.Places; member++)
        {
            if (graph[state.Members[member - 1]] is { AwaitsAnswers: true } && (isSilent || state.Left.GiveUps > 0))
            {
                into.Add((member, new(InputKind.GiveUp)));
            }
        }

        for (int member = 1; member <= SpaceState.Places; member++)
        {
            if (graph[state.Members[member - 1]] is { HasRefused: true })
            {
                into.Add((member, new(InputKind.Retry)));
            }
        }
    }

    private void ListCalls(in SpaceState state, int member, List<Step> into)
    {
        SearchBounds left = state.Left;
        if (left.Requests > 0)
        {
            into.Add((member, new(InputKind.Request, (int)LockMode.PR)));
            into.Add((member, new(InputKind.Request, (int)LockMode.EX)));
        }

        foreach ((int number, RealMember.UserView user) in graph[state.Members[member - 1]].Locks)
        {
            if (user.IsAsking ? left.Cancels > 0 : left.Releases > 0)
            {
                into.Add((member, new(user.IsAsking ? InputKind.Cancel : InputKind.Release, number)));
            }

            if (user is { IsAsking: false, Held: LockMode.PR } && left.Conversions > 0)
            {
                into.Add((member, new(InputKind.Convert, number)));
            }
        }
    }

    private void ListFaults(in SpaceState state, int member, List<Step> into)
    {
        int number = state.Members[member - 1];
        MemberNode node = graph[number];
        for (int to = 1; to <= SpaceState.Places && node.IsMaster && state.Left.Moves > 0; to++)
        {
            // A master that has not heard of the restart may choose the member that has ended.
            bool isKnown = node.Generation.Value == 1 ? to != RealMember.Successor : to != state.Departed;
            if (to != member && isKnown && graph.Take(number, new(InputKind.Move, to)).Sent.Length > 0)
            {
                into.Add((member, new(InputKind.Move, to)));
            }
        }

        if (state.Left.Timeouts > 0 && node.HasUnused)
        {
            into.Add((member, new(InputKind.Timeout)));
        }

        if (state.Left.Restarts > 0)
        {
            into.Add((member, new(InputKind.Restart)));
        }
    }

    // What the member has sent may still arrive, until the receiver starts the next generation. Its successor starts that at
    // once, which hides no interleaving: it could take no message before, and nothing forces the others to take its messages
    // early.
    private void End(ref SpaceState state, int member)
    {
        state.Departed = member;
        state.Members[member - 1] = 0;
        state.Members[RealMember.Successor - 1] = graph.First(RealMember.Successor);
        for (int from = 1; from <= SpaceState.Places; from++)
        {
            state.Links[SpaceState.LinkOf(from, member)] = 0;
        }
    }

    private SpaceState Settle(SpaceState state)
    {
        for (int steps = 0; steps < MaxStepsToSettle; steps++)
        {
            _due.Clear();
            ListDue(state, _due);
            if (_due.Count == 0)
            {
                break;
            }

            state = Take(state, _due[0]);
        }

        foreach (int node in state.Members)
        {
            if (node != 0 && (!graph[node].IsIdle || _due.Count > 0))
            {
                throw new Violation("liveness: from here the lock space does not settle");
            }
        }

        return state;
    }

    private void CheckGrant(ref SpaceState state, LockCompletion grant)
    {
        foreach (int node in state.Members)
        {
            foreach ((int number, RealMember.UserView other) in node == 0 ? [] : graph[node].Locks)
            {
                LockId id = new(RealMember.IdOf(graph[node].Member), (ulong)number);
                if (id != grant.Id && other.Held is { } held && !LockCompatibility.AreCompatible(held, grant.Mode))
                {
                    throw new Violation($"S8: {grant.Id} is granted {grant.Mode} while {id} holds {held}");
                }
            }
        }

        bool isExclusive = grant.Mode == LockMode.EX;
        if (grant.Token <= (isExclusive ? state.Greatest : state.GreatestExclusive))
        {
            throw new Violation($"S6: {grant.Id} is granted {grant.Mode} with the outdated token {grant.Token}");
        }

        state.Greatest = grant.Token > state.Greatest ? grant.Token : state.Greatest;
        state.GreatestExclusive = isExclusive ? grant.Token : state.GreatestExclusive;
    }
}
