using System.Collections;
using System.ComponentModel;
using System.Diagnostics;

namespace Cluster.Fencing.PlugIns;

/// <summary>Starts the program that loads plug-ins.</summary>
internal static class HostProgram
{
    // What a program needs to find its way. The daemon's other variables may hold secrets (env: references), which plug-ins are told one by one.
    private static readonly string[] s_variables = ["PATH", "HOME", "TZ", "TMPDIR", "LANG", "LC_ALL", "SSL_CERT_DIR", "SSL_CERT_FILE"];
    private const string RuntimeVariables = "DOTNET_";
    private const string RuntimeRoot = "DOTNET_ROOT";

    /// <summary>Starts it; nothing was said to it yet.</summary>
    /// <param name="program">Its path.</param>
    /// <param name="mark">A variable by which everything that it starts is found.</param>
    /// <exception cref="FenceConfigurationException">It is not there or can't be started.</exception>
    public static Process Start(string program, KeyValuePair<string, string> mark)
    {
        if (!File.Exists(program))
        {
            throw new FenceConfigurationException(
                $"The program {program}, which loads fencing plug-ins, was not found beside clusterd. Install the package clusterd-plugins, or remove fencing.plugIns from the configuration.");
        }

        var info = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        info.Environment.Clear();
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            var name = (string)variable.Key;
            if (s_variables.Contains(name, StringComparer.Ordinal) || name.StartsWith(RuntimeVariables, StringComparison.Ordinal))
            {
                info.Environment[name] = (string?)variable.Value;
            }
        }

        // A daemon that was started by "dotnet clusterd.dll" has its runtime where that "dotnet" is, which may be no usual place.
        if (Path.GetFileName(Environment.ProcessPath) == "dotnet")
        {
            info.Environment.TryAdd(RuntimeRoot, Path.GetDirectoryName(Environment.ProcessPath));
        }

        info.Environment[mark.Key] = mark.Value;
        try
        {
            return Process.Start(info)!;
        }
        catch (Win32Exception error)
        {
            throw new FenceConfigurationException($"The program {program}, which loads fencing plug-ins, can't be started: {error.Message}. Check its permissions.");
        }
    }
}
