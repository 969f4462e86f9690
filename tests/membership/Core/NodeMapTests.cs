using Cluster.Consensus;

namespace Cluster.Membership.Tests;

public sealed class NodeMapTests
{
    [Fact]
    public void It_holds_what_a_sorted_dictionary_would()
    {
        Random random = new(1);
        NodeMap<int> map = new();
        SortedDictionary<NodeId, int> model = [];
        for (int step = 0; step < 2000; step++)
        {
            NodeId node = new((uint)random.Next(1, 30));
            Assert.Equal((model.TryGetValue(node, out int expected), expected), (map.TryGetValue(node, out int found), found));
            if (random.Next(3) == 0)
            {
                map.Remove(node);
                model.Remove(node);
            }
            else
            {
                map[node] = model[node] = step;
                Assert.Throws<ArgumentException>(() => map.Add(node, 0));
            }

            Assert.Equal(model.Keys, map.Keys);
            Assert.Equal(model.Values, map.Values);
        }
    }
}
