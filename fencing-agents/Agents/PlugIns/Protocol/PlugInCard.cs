namespace Cluster.Fencing.PlugIns.Protocol;

/// <summary>What the daemon knows of a plug-in without asking it again: the properties of its <see cref="IFenceAgentFactory"/>.</summary>
internal sealed record PlugInCard(string Word, IReadOnlyList<FenceParameter> Parameters, bool AcceptsOtherParameters, FenceAgentKind Kind)
{
    /// <summary>The card of a plug-in.</summary>
    public static PlugInCard Of(IFenceAgentFactory plugIn) => new(plugIn.AgentType, plugIn.Parameters, plugIn.AcceptsOtherParameters, plugIn.Kind);
}
