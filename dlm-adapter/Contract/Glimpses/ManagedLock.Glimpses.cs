using Cluster.Locks.Mastering;

namespace Cluster.Locks.Contract;

/// <content>The holder's side of a glimpse.</content>
internal abstract partial class ManagedLock
{
    /// <summary>Calls <paramref name="reply"/> once, perhaps later. The manager reports no grant during this call.</summary>
    public void AnswerGlimpse(Action<WriterAnswer> reply)
    {
        if (!LockCompatibility.IsExclusive(Mode))
        {
            reply(default);
        }
        else if (_options.OnGlimpse is { } ask)
        {
            _notices.Post(this, LockMode.NL, (_, _) => AskUser(ask, reply));
        }
        else
        {
            bool wasValid = IsValueValid; // Before and after, as the user may set or invalidate it in between.
            ValueContents value = ValueContents.Copy(ValueBlock.Span);
            reply(new WriterAnswer(WriterOutcome.Answered, value, wasValid && IsValueValid));
        }
    }

    // The dispatcher logs what this throws.
    private void AskUser(Func<string, ReadOnlyMemory<byte>> ask, Action<WriterAnswer> reply)
    {
        WriterAnswer answer = new(WriterOutcome.Failed);
        try
        {
            ReadOnlyMemory<byte> value = ask(Resource);
            answer = value.Length <= ValueBlockSize
                ? new WriterAnswer(WriterOutcome.Answered, ValueContents.Copy(value.Span), IsValueValid: true)
                : throw new ValueBlockException(
                    $"{nameof(LockRequestOptions.OnGlimpse)} returned {value.Length} bytes for '{Resource}'; "
                    + $"return at most {ValueBlockSize}, the size of a value block");
        }
        finally
        {
            reply(answer);
        }
    }
}
