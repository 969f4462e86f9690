using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Names with dots, capitals and underscores, and labels with a prefix, need every build to take them.</summary>
public sealed class WideNameTests
{
    private const string Zone = "topology.kubernetes.io/zone";

    private const string LabelRefusal = $"the label '{Zone}' can't be; a key has 1 to 64 characters of a-z A-Z 0-9 . _ - ";

    [Theory]
    [InlineData("name", "a node's name has 1 to 63 of a-z 0-9 -, beginning with a letter or digit")]
    [InlineData("label of a new node", LabelRefusal + "and stands once")]
    [InlineData("label", LabelRefusal + "and stands once")]
    [InlineData("device", LabelRefusal + "and stands once")]
    [InlineData("topology", LabelRefusal + "and stands once")]
    [InlineData("priority", "a label has 1 to 64 characters of a-z A-Z 0-9 . _ -")]
    public void Below_the_level_it_is_refused_as_the_release_refuses_it(string use, string words)
    {
        // An older daemon proposes it without a level; this build names the level.
        CommandOutcome unmarked = At(FeatureLevels.Renewal).Apply(Using(use));
        Command marked = Using(use);
        marked.RequiredLevel = FeatureLevels.NeededBy(marked);

        Assert.Equal(OutcomeCode.Malformed, unmarked.Code);
        Assert.Contains(words, unmarked.Detail, StringComparison.Ordinal);
        Assert.Equal(OutcomeCode.Unsupported, At(FeatureLevels.Renewal).Apply(marked).Code);
        Assert.Equal(OutcomeCode.Accepted, At(FeatureLevels.WideNames).Apply(marked).Code);
    }

    [Theory]
    [InlineData("N1", OutcomeCode.Conflict)]
    [InlineData("n1.example.org", OutcomeCode.Accepted)]
    [InlineData("..", OutcomeCode.Malformed)]
    [InlineData("n4.", OutcomeCode.Malformed)]
    [InlineData("_n4", OutcomeCode.Malformed)]
    [InlineData("a/b", OutcomeCode.Malformed)]
    public void A_name_differs_from_the_others_by_more_than_case_and_is_safe_as_a_file_name(string name, OutcomeCode code) =>
        Assert.Equal(code, At(FeatureLevels.WideNames).Add(4, name).Code);

    [Theory]
    [InlineData("/zone")]
    [InlineData("example.org/")]
    [InlineData("a/b/c")]
    [InlineData("a b/c")]
    public void A_label_has_at_most_one_prefix(string key) => Assert.NotNull(NodeRules.Fault([new Label { Key = key }]));

    private static StateDriver At(uint level)
    {
        var driver = new StateDriver();
        Assert.True(driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = level } }).Accepted);
        Assert.True(driver.Put(StateDriver.Device("pdu", "n1")).Accepted);
        return driver;
    }

    private static Command Using(string use)
    {
        Label label = new() { Key = Zone, Value = "eu-west-1a" };
        TargetSelector targets = new() { Labels = { label } };
        NodeAdd add = new() { Name = "n4", Who = "ann", Addresses = { "10.0.0.4:7001" } };
        switch (use)
        {
            case "name":
                add.Name = "Node_4.example.org";
                return new Command { NodeAdd = add };
            case "label of a new node":
                add.Labels.Add(label);
                return new Command { NodeAdd = add };
            case "label":
                return new Command { NodeConfigure = new() { Node = 1, Who = "ann", SetLabels = true, Labels = { label } } };
            case "device":
                FenceDeviceConfig device = new() { Name = "bmc", Agent = "ipmi", Targets = targets };
                return new Command { DeviceConfigure = new() { Who = "ann", Device = device } };
            case "topology":
                TopologyLevel level = new() { Level = 1, Devices = { "pdu" }, Targets = targets };
                return new Command { TopologyConfigure = new() { Who = "ann", Levels = { level } } };
            default:
                Settings settings = new() { Quorum = new() { TwoNodePriority = Zone } };
                return new Command { SettingsChange = new() { Who = "ann", Settings = settings } };
        }
    }
}
