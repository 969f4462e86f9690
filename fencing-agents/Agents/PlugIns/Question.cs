using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugIns;

/// <summary>A question that a plug-in has not answered yet.</summary>
/// <param name="word">The plug-in's word.</param>
/// <param name="isAction">Whether it may switch something.</param>
internal sealed class Question(string word, bool isAction)
{
    private readonly TaskCompletionSource<HostReply> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Word => word;

    public bool IsAction => isAction;

    /// <summary>Fails with a <see cref="PlugInException"/> when there will be none.</summary>
    public Task<HostReply> Answer => _answer.Task;

    public void Take(HostReply reply) => _answer.TrySetResult(reply);

    public void GiveUp(PlugInException why) => _answer.TrySetException(why);
}
