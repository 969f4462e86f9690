using System.Net.Sockets;
using System.Text;

namespace Cluster.Transport;

/// <summary>
/// The file of a listening Unix socket. A stale socket, left by a killed process, is replaced; a live socket or a file with
/// content never is. Each program can word the errors for its own users.
/// </summary>
/// <param name="path">The socket's path.</param>
public sealed class SocketFile(string path)
{
    /// <summary>The longest path that a Unix socket can have (unix(7)), without the terminating zero.</summary>
    private const int MaxPathBytes = 107;

    private const UnixFileMode OwnerAndGroup =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    /// <summary>Whether a missing folder is created.</summary>
    public bool CreatesFolder { get; init; } = true;

    /// <summary>Whether only owner and group may connect. If false, the umask decides.</summary>
    public bool IsRestricted { get; init; } = true;

    /// <summary>The permissions of a socket that is not restricted; null leaves them to the umask.</summary>
    public UnixFileMode? Mode { get; init; }

    /// <summary>The error when a file with content is at the path.</summary>
    public string NotASocketError { get; init; } = $"can't listen at {path}: it is a file, not a socket; choose another path";

    /// <summary>The error when another process listens at the path.</summary>
    public string InUseError { get; init; } =
        $"another process listens at {path}; stop it, or give each daemon a socket path of its own";

    /// <summary>The error when connecting shows neither that the socket is live nor that it is stale.</summary>
    public Func<SocketException, string> ProbeError { get; init; } =
        e => $"{path} is there but can't be examined: {e.Message}; remove it if no daemon uses it";

    /// <summary>The error when binding or listening fails.</summary>
    public Func<Exception, string> ListenError { get; init; } =
        e => $"can't listen at {path}: {e.Message}; check the folder's permissions";

    /// <summary>Lets only owner and group connect. Call it between bind and listen, before a client can get in.</summary>
    public static void Restrict(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, OwnerAndGroup);
        }
    }

    /// <summary>Prepares the path, binds and listens.</summary>
    /// <exception cref="IOException">Another process listens there, or the path can't be used.</exception>
    public Socket Listen(int backlog = 128)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            Prepare();
            socket.Bind(new UnixDomainSocketEndPoint(path));
            if (IsRestricted)
            {
                Restrict(path);
            }
            else if (Mode is { } mode && !OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, mode);
            }

            socket.Listen(backlog);
            return socket;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            socket.Dispose();
            throw new IOException(ListenError(e), e);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Makes the path free for binding.</summary>
    /// <exception cref="IOException">Another process listens there, or the path can't be used.</exception>
    public void Prepare()
    {
        int bytes = Encoding.UTF8.GetByteCount(path);
        if (bytes > MaxPathBytes)
        {
            throw new IOException(
                $"the socket path {path} has {bytes} bytes; at most {MaxPathBytes} are possible: choose a shorter one");
        }

        if (CreatesFolder && Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder)
        {
            Directory.CreateDirectory(folder);
        }

        if (File.Exists(path))
        {
            RemoveStale();
        }
    }

    private void RemoveStale()
    {
        if (new FileInfo(path).Length > 0)
        {
            // Connecting to a regular file is refused too (connect(2)), so the probe would take it for a stale socket.
            throw new IOException(NotASocketError);
        }

        using Socket probe = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            File.Delete(path);
            return;
        }
        catch (SocketException e)
        {
            throw new IOException(ProbeError(e), e);
        }

        throw new IOException(InUseError);
    }
}
