using System.ComponentModel;
using Cluster.Api.Cli.Http;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo;

/// <summary>Prepares the private folder and the environment in which a demo cluster runs.</summary>
internal static class DemoFolder
{
    /// <summary>Leaves room for a node's sockets below it: the path of a Unix socket has at most 107 bytes.</summary>
    private const int MaxTempPathLength = 60;

    /// <summary>Creates the folder, and makes it the temporary folder of this process and of all that it starts.</summary>
    /// <exception cref="CliException">A program is missing, or the temporary folder can't hold a cluster.</exception>
    public static string Create(string prefix)
    {
        try
        {
            _ = (ProgramPaths.Clusterd, ProgramPaths.Lockd, ProgramPaths.Clusterctl);
        }
        catch (FileNotFoundException missing)
        {
            throw new CliException(ExitCode.Refused, $"The demo can't start: {missing.Message}.");
        }

        string folder = CreateIn(Path.GetFullPath(Path.GetTempPath()), prefix);
        Environment.SetEnvironmentVariable("TMPDIR", folder);

        // What the operator's shell has for a real cluster, such as a token, is not for this one.
        foreach (string name in Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(IsForRealCluster))
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        Environment.SetEnvironmentVariable("CLUSTER_WHO", "demo-operator");
        return folder;
    }

    private static bool IsForRealCluster(string name) =>
        name is "NOTIFY_SOCKET"
        || (name.StartsWith("CLUSTER_", StringComparison.Ordinal) && name is not ("CLUSTER_PROGRAMS" or "CLUSTER_GUESTS"));

    private static string CreateIn(string temp, string prefix)
    {
        if (temp.Length > MaxTempPathLength)
        {
            throw Unusable(temp, $"its path is longer than {MaxTempPathLength} characters, too long for Unix sockets");
        }

        // A BMC hands the path of its power switch to a shell.
        if (!temp.All(each => char.IsAsciiLetterOrDigit(each) || each is '/' or '.' or '_' or '-' or '+'))
        {
            throw Unusable(temp, "its path may have only letters, digits and the characters / . _ - +");
        }

        string folder;
        try
        {
            folder = Directory.CreateTempSubdirectory(prefix).FullName;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Unusable(temp, "it does not exist or is not writable");
        }

        if (!RunsScripts(folder))
        {
            Directory.Delete(folder, recursive: true);
            throw Unusable(temp, "scripts can't be written and run there; it may be full or mounted with noexec");
        }

        return folder;
    }

    private static bool RunsScripts(string folder)
    {
        string script = Path.Combine(folder, "probe");
        try
        {
            ExecutableFile.Write(script, "#!/bin/sh\n");
            SystemCommand.Run(script, []);
            File.Delete(script);
            return true;
        }
        catch (Exception error) when (error is Win32Exception or InvalidOperationException or IOException)
        {
            return false;
        }
    }

    private static CliException Unusable(string temp, string why) =>
        new(ExitCode.Refused, $"The demo can't run in {temp}: {why}. Set TMPDIR to another folder.");
}
