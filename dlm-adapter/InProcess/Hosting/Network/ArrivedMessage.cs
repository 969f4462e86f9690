using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>A message whose sender is still to be checked.</summary>
/// <param name="Sender">Whom it claims to be from.</param>
/// <param name="Message">The message.</param>
/// <param name="Bytes">Its length on the wire.</param>
internal readonly record struct ArrivedMessage(ClaimedSender Sender, LockMessage Message, int Bytes);
