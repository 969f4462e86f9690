namespace Cluster.Tests.Support;

/// <summary>Writes scripts that are run at once.</summary>
/// <remarks>
/// A file that anybody has open for writing can't be executed (ETXTBSY, execve(2)). Had this process written it, every child that another test starts
/// meanwhile would have it open until it executes its own program, and one run in some hundred would fail. So another process writes it.
/// </remarks>
public static class ExecutableFile
{
    /// <summary>Writes it, or replaces what is there.</summary>
    public static void Write(
        string path, string content, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
    {
        SystemCommand.Run("sh", ["-c", "cat > \"$0\"", path], content);
        File.SetUnixFileMode(path, mode);
    }
}
