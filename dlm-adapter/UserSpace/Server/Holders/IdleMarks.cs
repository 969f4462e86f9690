using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>One member's <see cref="IdleMark"/>s, in a mapped file that exists while there are any. Not thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The file is closed with its last mark, which may outlast the member.")]
internal sealed class IdleMarks(string socketPath, string space, MemberId member, ILogger logger)
{
    private const int PageBytes = 4096;
    private const int FormerFilesKept = 8;

    private readonly SocketFiles _files = new(socketPath);
    private readonly Stack<uint> _free = new();
    private GrantFile? _file;
    private uint _end;

    private string FullPath => _files.IdlePathOf(space, member);

    /// <summary>A mark that is not set; null if the file can't take one.</summary>
    public IdleMark? TryAdd()
    {
        if (!_free.TryPop(out uint offset))
        {
            _file ??= BestEffort.Read(Create);
            if (_file is null || (_end == _file.Bytes.Length && !_file.TryGrow((int)_end + PageBytes)))
            {
                return null;
            }

            offset = _end;
            _end += sizeof(ulong);
        }

        return new IdleMark(FullPath, offset, (ulong)Random.Shared.NextInt64());
    }

    public void Set(IdleMark mark, bool isIdle) =>
        Volatile.Write(ref MemoryMarshal.AsRef<ulong>(_file!.Bytes[(int)mark.Offset..]), isIdle ? mark.Stamp : 0);

    public void Remove(IdleMark mark)
    {
        Set(mark, isIdle: false);
        _free.Push(mark.Offset);
        if (_free.Count * sizeof(ulong) == _end)
        {
            _file!.Dispose();
            (_file, _end) = (null, 0);
            _free.Clear();
            BestEffort.Change(() => File.Delete(FullPath));
        }
    }

    // The daemon reads a killed member's file only after the grace, or when it runs again itself. So the latest ones stay.
    private GrantFile Create()
    {
        File.Delete(FullPath);
        _files.DeleteIdleFiles(space, FormerFilesKept);
        return new GrantFile(FullPath, logger);
    }
}
