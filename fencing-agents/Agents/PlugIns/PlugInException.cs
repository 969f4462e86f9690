namespace Cluster.Fencing.PlugIns;

/// <summary>A question to a plug-in has no answer of the plug-in's own.</summary>
/// <param name="failure">
/// <see cref="FenceFailure.TimedOut"/>, or <see cref="FenceFailure.PlugInFault"/> when the plug-in broke down, when what was asked for may have been done, or be done yet;
/// <see cref="FenceFailure.Device"/> when nothing was to be switched, or the plug-in was not asked.
/// </param>
/// <param name="message">For the operator. Never a secret.</param>
internal sealed class PlugInException(FenceFailure failure, string message) : Exception(message)
{
    public FenceFailure Failure { get; } = failure;
}
