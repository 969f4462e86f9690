using System.Runtime.InteropServices;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Runtime.SelfTests;

/// <summary>
/// Syncs a block while the log is idle, so that a hung disk is found before a failover needs it. A record in the log would do
/// too, but only entries get the log compacted.
/// </summary>
/// <param name="folder">The data folder. The file loses its name at once, so it leaves nothing there.</param>
/// <param name="syncs">How often the log was synced.</param>
/// <param name="tested">Takes false before each test, and true after one that has worked.</param>
internal sealed class IdleDisk(string folder, Func<long> syncs, Action<bool> tested) : IDisposable
{
    private readonly byte[] _block = new byte[512];
    private SafeFileHandle? _file;
    private long _syncs;

    /// <summary>ENFILE, EMFILE, ENOSPC or EDQUOT. The log's writes go on, because its file is open and allocated ahead.</summary>
    public static bool IsShortage(int error) => error is 23 or 24 or 28 or 122;

    /// <summary>Blocks for as long as the disk does.</summary>
    public void Test()
    {
        long before = _syncs;
        _syncs = syncs();
        if (_syncs == before)
        {
            tested(false);
            if (TrySync())
            {
                tested(true);
            }
        }
    }

    public void Dispose() => _file?.Dispose();

    private bool TrySync()
    {
        try
        {
            if (_file is null)
            {
                string path = Path.Combine(folder, "disk-test");
                _file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
                File.Delete(path);
            }

            RandomAccess.Write(_file, _block, 0);
            return Libc.fdatasync(_file) == 0 || IsShortage(Marshal.GetLastPInvokeError());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return IsShortage(e.HResult);
        }
    }
}
