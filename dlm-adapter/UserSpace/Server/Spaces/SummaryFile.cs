using Cluster.Locks.Hosting;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A member's lock summary, in a mapped file beside the socket. It outlasts a member that had locks.</summary>
internal sealed class SummaryFile(string socketPath, string space, ILogger logger) : ISummaryStore
{
    private GrantFile? _file;

    public string FullPath { get; } = new SocketFiles(socketPath).PathOf(SpaceFile.Summary, space);

    public IRecordMemory? Create(byte[] stamp)
    {
        Change(() =>
        {
            File.Delete(FullPath);
            _file = new GrantFile(FullPath, logger);
        });
        if (_file is null || !_file.TryGrow(LockSummary.Bytes + stamp.Length))
        {
            return null;
        }

        stamp.AsSpan().CopyTo(_file.Bytes[LockSummary.Bytes..]);
        return _file;
    }

    public void Dispose()
    {
        if (_file is not null && _file.Bytes.IndexOfAnyExcept((byte)0) is < 0 or >= LockSummary.Bytes)
        {
            Change(() => File.Delete(FullPath));
        }

        _file?.Dispose();
        _file = null;
    }

    private void Change(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplayLog.FileFailed(logger, FullPath, e.Message);
        }
    }
}
