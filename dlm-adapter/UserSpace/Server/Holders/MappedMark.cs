using Cluster.Client.Processes;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>An idle mark in its member's file.</summary>
internal sealed class MappedMark(IdleMarks file, IdleMark mark) : IIdleMark
{
    public IdleMark Mark => mark;

    public void Set(bool isIdle) => file.Set(mark, isIdle);

    public void Remove() => file.Remove(mark);
}
