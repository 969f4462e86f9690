using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Finds what needs <see cref="FeatureLevels.WideNames"/> in a command.</summary>
internal static class WideNameUse
{
    public static bool IsIn(Command command) => command.KindCase switch
    {
        Command.KindOneofCase.NodeAdd => IsWideNode(command.NodeAdd.Name) || AreIn(command.NodeAdd.Labels),
        Command.KindOneofCase.NodeConfigure => AreIn(command.NodeConfigure.Labels),
        Command.KindOneofCase.DeviceConfigure => AreIn(command.DeviceConfigure.Device?.Targets?.Labels),
        Command.KindOneofCase.TopologyConfigure => command.TopologyConfigure.Levels.Any(level => AreIn(level.Targets?.Labels)),
        Command.KindOneofCase.SettingsChange => IsWideKey(command.SettingsChange.Settings?.Quorum?.TwoNodePriority ?? ""),
        _ => false,
    };

    private static bool AreIn(IEnumerable<Label>? labels) => labels?.Any(label => IsWideKey(label.Key)) == true;

    private static bool IsWideNode(string name) =>
        NodeRules.IsNodeName(name, FeatureLevels.WideNames) && !NodeRules.IsNodeName(name, FeatureLevels.First);

    private static bool IsWideKey(string key) =>
        NodeRules.IsLabelKey(key, FeatureLevels.WideNames) && !NodeRules.IsLabelKey(key, FeatureLevels.First);
}
