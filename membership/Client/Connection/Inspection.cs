using System.Text;
using Cluster.Client.Protocol;

namespace Cluster.Client.Connection;

/// <summary>Makes the answer to an operator's question.</summary>
internal static class Inspection
{
    /// <summary>The longest answer: it has to fit a frame, with what stands around it.</summary>
    private const int MaxAnswerBytes = 900_000;

    /// <summary>Asks the stay or the joiner. Never throws: whatever goes wrong is the answer.</summary>
    public static Inspected Answer(GroupStay? stay, PendingJoin? join, Inspect asked)
    {
        var answer = new Inspected { Inspection = asked.Inspection };
        if ((stay?.Inspect ?? join?.Inspect) is not { } inspect)
        {
            answer.Problem = stay is null ? $"member {asked.Member} no longer belongs to this process" : "this member does not support inspection";
            return answer;
        }

        try
        {
            string text = inspect(asked.Question);
            int bytes = Encoding.UTF8.GetByteCount(text);
            answer.Answer = bytes <= MaxAnswerBytes ? text : "";
            answer.Problem = bytes <= MaxAnswerBytes ? "" : $"the answer has {bytes} bytes, more than the limit of {MaxAnswerBytes}; request less at a time";
        }
        catch (Exception e)
        {
            answer.Problem = e.Message;
        }

        return answer;
    }
}
