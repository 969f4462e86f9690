namespace Cluster.Locks;

/// <summary>A held lock that another one waits for.</summary>
/// <param name="Id">The lock.</param>
/// <param name="Operation">Its newest operation: with the next one it may be out of the way.</param>
/// <param name="Mode">The mode it holds.</param>
/// <param name="Behind">
/// <c>default</c> when that mode excludes the one wanted. Else the one that it keeps waiting, and that has to be granted first.
/// </param>
/// <param name="BehindOperation">The operation that <paramref name="Behind"/> waits for.</param>
public readonly record struct LockBlocker(
    LockId Id, uint Operation, LockMode Mode, LockId Behind = default, uint BehindOperation = 0);
