namespace Cluster.Locks.Mastering;

/// <content>Questions about the locks that made a try fail. They grant nothing, so they are valid in any generation.</content>
public abstract partial record LockMessageBody
{
    /// <summary>To the member of lock <paramref name="Number"/>: does it still exclude this mode?</summary>
    public sealed record AskUse(ulong Try, ulong Number, LockMode Wanted) : LockMessageBody;

    /// <summary>The answer.</summary>
    public sealed record UseAnswered(ulong Try, ulong Number, LockUse Use) : LockMessageBody;
}
