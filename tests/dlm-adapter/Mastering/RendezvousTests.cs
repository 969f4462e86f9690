using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

public sealed class RendezvousTests
{
    private const int Names = 10_000;

    [Fact]
    public void Members_keep_as_much_of_the_directory_as_they_weigh()
    {
        int[] kept = CountsOf((1, 0), (2, 1), (3, 3));
        Assert.Equal(0, kept[1]);
        Assert.InRange(kept[2], Names * 0.23, Names * 0.27);
        Assert.InRange(kept[3], Names * 0.73, Names * 0.77);
        Assert.All(CountsOf((1, 0), (2, 0))[1..3], each => Assert.InRange(each, Names * 0.47, Names * 0.53));
    }

    [Fact]
    public void Who_comes_takes_only_its_own_share()
    {
        DirectoryShare[] before = Shares((1, 1), (2, 2));
        DirectoryShare[] after = Shares((1, 1), (2, 2), (3, 1));
        Assert.All(All(), name =>
        {
            MemberId keeper = Rendezvous.Choose(name, after);
            Assert.True(keeper.Value == 3 || keeper == Rendezvous.Choose(name, before));
        });
    }

    [Fact]
    public void A_change_gives_the_same_members_as_the_two_divisions()
    {
        DirectoryShare[][] divisions =
        [
            Shares((1, 1)), Shares((1, 0), (2, 0)), Shares((1, 0), (2, 0), (3, 2)), Shares((1, 0), (3, 2), (4, 1)),
            Shares((1, 2), (2, 1), (3, 2)), Shares((1, 2), (3, 2), (4, 1)),
        ];
        MemberId self = new(1);
        foreach ((DirectoryShare[] before, DirectoryShare[] after) in divisions.Append([]).SelectMany(_ => divisions, Pair))
        {
            DirectoryChange change = new(self, before, after);
            foreach (ResourceName name in All().Take(200))
            {
                MemberId former = before is [] ? MemberId.None : Rendezvous.Choose(name, before);
                MemberId present = Rendezvous.Choose(name, after);
                Assert.Equal((former, present), change.MembersFor(name));
                if (former == self || present == self)
                {
                    Assert.Equal(present == self, change.IsOwn(name));
                }
            }
        }

        static (T, T) Pair<T>(T first, T second) => (first, second);
    }

    private static int[] CountsOf(params (ulong Member, int Weight)[] members)
    {
        DirectoryShare[] shares = Shares(members);
        int[] counts = new int[4];
        foreach (ResourceName name in All())
        {
            counts[Rendezvous.Choose(name, shares).Value]++;
        }

        return counts;
    }

    private static DirectoryShare[] Shares(params (ulong Member, int Weight)[] members) =>
        DirectoryShare.Of(members.Select(each => (new MemberId(each.Member), each.Weight)));

    private static IEnumerable<ResourceName> All() => Enumerable.Range(0, Names).Select(i => ResourceName.Create($"name {i}"));
}
