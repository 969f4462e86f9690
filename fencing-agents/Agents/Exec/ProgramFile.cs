namespace Cluster.Fencing.Exec;

/// <summary>What a program must be before this service, which is usually root, runs it.</summary>
internal static class ProgramFile
{
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
    private const UnixFileMode WritableByOthers = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <exception cref="FenceConfigurationException">It is not executable, or others decide what it is.</exception>
    public static void Check(FenceParameterReader read, string parameter, string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var mode = File.GetUnixFileMode(path);
        if ((mode & Executable) == 0)
        {
            throw read.Wrong(parameter, $"is '{path}', which is not executable. Run chmod +x on it.");
        }

        if ((mode & WritableByOthers) != 0)
        {
            throw read.Wrong(parameter, $"is '{path}', which its group or others may write. Run chmod go-w on it.");
        }

        if (FileTrust.ComplaintOfWay(path) is { } complaint)
        {
            throw read.Wrong(parameter, $"was not run: {complaint}.");
        }
    }
}
