using Cluster.Consensus;
using Step = (int Member, Cluster.Locks.Mastering.Tests.Search.MemberInput Input);

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// The search takes two states of a member for one if their fingerprints are equal. That is wrong if the fingerprint leaves out a
/// field that matters, and then a core that has run through its own history differs from the graph.
/// </summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class MemberGraphTests
{
    private static readonly SearchBounds s_bounds =
        new() { Moves = 3, GiveUps = 2, Requests = 2, Conversions = 1, Cancels = 1, Releases = 2, Timeouts = 1, Restarts = 1 };

    [Fact]
    public void Cores_that_run_on_do_what_the_graph_says()
    {
        MemberGraph graph = new(MoveSearch.NameFor(2), options => options);
        SpaceModel model = new(graph);
        int steps = Enumerable.Range(1, 300).Sum(seed => Walk(graph, model, new SplitMix64((ulong)seed)));

        Assert.True(steps > 2 * graph.Count, $"too few histories meet: {steps} steps, {graph.Count} states");
    }

    private static int Walk(MemberGraph graph, SpaceModel model, SplitMix64 random)
    {
        RealMember[] reals = [.. Enumerable.Range(1, SpaceState.Places).Select(graph.NewMember)];
        SpaceState state = new() { Left = s_bounds };
        for (int member = 1; member < RealMember.Successor; member++)
        {
            state.Members[member - 1] = graph.First(member);
        }

        for (int taken = 0; ; taken++)
        {
            List<Step> steps = [];
            model.ListSteps(state, steps);
            List<Step> due = steps.FindAll(step => step.Input.Kind is InputKind.Receive or InputKind.Start);
            steps = due.Count > 0 && (taken < 25 || random.Chance(0.9)) ? due : steps;
            if (steps.Count == 0 || taken == 200)
            {
                return taken;
            }

            Step next = steps[(int)random.Below((ulong)steps.Count)];
            (int member, MemberInput input) = next;
            if (input.Kind == InputKind.Restart)
            {
                Compare(graph, reals[^1], graph.First(RealMember.Successor), new(InputKind.Start, member));
            }
            else
            {
                Compare(graph, reals[member - 1], state.Members[member - 1], input);
            }

            state = model.Take(state, next);
        }
    }

    private static void Compare(MemberGraph graph, RealMember real, int node, MemberInput input)
    {
        MemberGraph.Outcome expected = graph.Take(node, input);
        MemberGraph.Outcome actual = graph.Run(real, node, input);
        Assert.Equal(expected.Node, actual.Node);
        Assert.Equal(expected.Sent, actual.Sent);
        Assert.Equal(expected.Grants, actual.Grants);
    }
}
