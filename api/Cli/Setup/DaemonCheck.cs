using System.CommandLine;
using System.Text.RegularExpressions;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Setup;

/// <summary>Has <c>clusterd --check</c> judge a share: the daemon's own parser is the only authority on its file.</summary>
internal sealed partial class DaemonCheck(string program)
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(2);

    public static Option<string?> Option() => new("--clusterd")
    {
        Description = "The clusterd that validates the configuration. Default: the one next to this program, else on the PATH.",
        HelpName = "FILE",
    };

    /// <summary>Null if this machine has no clusterd.</summary>
    public static DaemonCheck? Find(string? given, CliConsole console)
    {
        string sibling = Path.Combine(AppContext.BaseDirectory, "clusterd");
        string? found = given ?? (File.Exists(sibling) ? sibling : ProgramRun.Find("clusterd", console));
        return found is null ? null : new DaemonCheck(found);
    }

    /// <summary>Writes the share's files into a new folder, and checks them there.</summary>
    /// <exception cref="CliException">The daemon refuses them.</exception>
    public async Task RunAsync(Share share, string folder, CancellationToken cancellation)
    {
        Directory.CreateDirectory(folder, PrivateFiles.OwnerOnlyFolder);
        foreach ((string name, string text) in share.Files)
        {
            PrivateFiles.Create(Path.Combine(folder, name), text, Share.ModeOf(name));
        }

        string[] arguments = ["--config", Path.Combine(folder, Share.Configuration), "--check"];
        ProgramRun check = await ProgramRun.RunAsync(program, arguments, "", s_deadline, cancellation).ConfigureAwait(false);
        if (check.Code != 0)
        {
            // The folder is gone when the message is read, so its paths and line numbers would lead nowhere.
            string reasons = Place().Replace(check.Error.Replace(folder + "/", "", StringComparison.Ordinal), "  ").TrimEnd();
            throw new CliException(
                ExitCode.Usage, $"clusterd refuses the configuration of {share.Node}, so nothing was written:\n{reasons}");
        }
    }

    [GeneratedRegex(@"^clusterd\.yaml(:\d+)*: ", RegexOptions.Multiline)]
    private static partial Regex Place();
}
