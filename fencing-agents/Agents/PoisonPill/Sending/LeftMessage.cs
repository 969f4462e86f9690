namespace Cluster.Fencing.PoisonPill;

/// <summary>What came of leaving a message on one device.</summary>
/// <param name="Device">The device, while a message stands there; null when it was not left.</param>
/// <param name="Owner">What the target says there of itself.</param>
/// <param name="Message">The message.</param>
/// <param name="Failure">Why it was not left.</param>
/// <param name="Trouble">The same in words.</param>
internal sealed record LeftMessage(PillDevice? Device, OwnerBlock? Owner, MessageBlock? Message, FenceFailure Failure, string Trouble)
{
    public static LeftMessage Failed(FenceFailure failure, string trouble) => new(null, null, null, failure, trouble);

    /// <summary>Whether it still stands there, so that nobody can have missed it.</summary>
    public bool Stands()
    {
        try
        {
            return Device!.ReadMessage(Message!.Slot)?.Id == Message.Id;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
