using System.Globalization;
using System.Text;
using Cluster.Api.Server.Configuration;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Carries the configuration that a daemon has run with to the program that it executes. A file in memory needs no disk and no
/// path, which the changed configuration might not name, and no other start can find it.
/// </summary>
internal static class FormerConfiguration
{
    private const string Name = "clusterd-former-configuration";

    /// <summary>To be called last, because a child would inherit it. Does nothing if the file is unchanged.</summary>
    public static void Leave(DaemonConfiguration configuration)
    {
        if (BestEffort.Read(() => BoundedFile.ReadText(configuration.File, FileLimit.Configuration)) != configuration.Text
            && Libc.memfd_create(Name, flags: 0) is >= 0 and int descriptor)
        {
            using var file = new SafeFileHandle(descriptor, ownsHandle: false);
            BestEffort.Change(() => RandomAccess.Write(file, Encoding.UTF8.GetBytes(configuration.Text), 0));
        }
    }

    /// <summary>To be called before any child is started.</summary>
    /// <returns>Null if none was left, or this release does not accept it.</returns>
    public static DaemonConfiguration? Take(Func<string, DaemonConfiguration> parse)
    {
        FileInfo? link = Array.Find(
            new DirectoryInfo("/proc/self/fd").GetFiles(),
            each => BestEffort.Read(() => each.LinkTarget)?.StartsWith($"/memfd:{Name}", StringComparison.Ordinal) == true);
        if (link is null)
        {
            return null;
        }

        using var file = new SafeFileHandle(int.Parse(link.Name, CultureInfo.InvariantCulture), ownsHandle: true);
        try
        {
            byte[] text = new byte[RandomAccess.GetLength(file)];
            return parse(Encoding.UTF8.GetString(text, 0, RandomAccess.Read(file, text, 0)));
        }
        catch (ConfigurationException)
        {
            return null;
        }
    }
}
