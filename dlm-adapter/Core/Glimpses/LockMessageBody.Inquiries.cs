namespace Cluster.Locks.Mastering;

/// <content>Inquiries. They change no lock, so they are valid in any generation.</content>
public abstract partial record LockMessageBody
{
    /// <summary>To the master of the sender's lock <paramref name="Number"/>.</summary>
    public sealed record Survey(ulong Inquiry, ulong Number, InquiryTopic Topic, uint Tokens) : LockMessageBody;

    /// <summary>The answer. Without a report: the lock is not mastered here, or nothing is served at the moment.</summary>
    public sealed record Surveyed(ulong Inquiry, MasterReport? Report) : LockMessageBody;

    /// <summary>To a writer's member: what is the present value under the grant with this token?</summary>
    public sealed record AskWriter(ulong Inquiry, ulong Number, FencingToken Token) : LockMessageBody;

    /// <summary>The answer.</summary>
    public sealed record WriterAnswered(ulong Inquiry, ulong Number, WriterAnswer Answer) : LockMessageBody;
}
