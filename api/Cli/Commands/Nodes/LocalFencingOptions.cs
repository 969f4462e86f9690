using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Joining;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary>What <c>clusterctl join</c> is told of a machine's own part in fencing. Devices, their topology and all settings are the cluster's.</summary>
internal sealed class LocalFencingOptions
{
    private const int LongestTimeoutSeconds = 600;

    private readonly Option<string?> _plugIns = new("--plug-ins") { Description = "The folder of third-party fencing plug-ins.", HelpName = "DIR" };

    private readonly Option<string[]> _identities = new("--machine-id")
    {
        Description = "This machine's identity at its management controller (UUID, serial number), if the firmware does not report it; may be repeated.",
        HelpName = "TEXT",
    };

    private readonly Option<string?> _watchdog = new("--watchdog")
    {
        Description = "The watchdog that resets this machine when the node must self-fence, e.g. /dev/watchdog. By default none is armed.",
        HelpName = "DEVICE",
    };

    private readonly DurationOption _timeout = new("--watchdog-timeout")
    {
        Description = "The watchdog's timeout. Default: 5, or more if timing.tolerance needs it.",
        IsWhole = true,
    };

    private readonly Option<string[]> _pills = new("--poison-pill")
    {
        Description = "A shared block device on which other nodes write this machine's poison pill, the same on every node. Up to three; requires --watchdog.",
        HelpName = "DEVICE",
    };

    public void AddTo(Command command)
    {
        foreach (Option option in new Option[] { _plugIns, _identities, _watchdog, _timeout, _pills })
        {
            command.Add(option);
        }
    }

    /// <exception cref="CliException">They don't fit together. Said before anybody is asked to admit the node.</exception>
    public LocalFencing Read(ParseResult result)
    {
        string? watchdog = result.GetValue(_watchdog);
        int? timeout = (int?)result.GetValue(_timeout);
        string[] pills = result.GetValue(_pills) ?? [];
        string? fault = watchdog is not null && !watchdog.StartsWith('/') ? $"--watchdog {watchdog} is no absolute path; write one such as /dev/watchdog."
            : watchdog is null && timeout is not null ? "--watchdog-timeout needs --watchdog."
            : timeout is < 1 or > LongestTimeoutSeconds ? $"--watchdog-timeout is {timeout}. Write 1 to {LongestTimeoutSeconds} seconds."
            : watchdog is null && pills.Length > 0 ? "--poison-pill needs --watchdog: a node that hangs reads no pill."
            : pills.Length > 3 || pills.Distinct(StringComparer.Ordinal).Count() != pills.Length || pills.Any(pill => !pill.StartsWith('/'))
                ? "--poison-pill names one to three different block devices by absolute paths."
            : null;
        return fault is null
            ? new LocalFencing(result.GetValue(_plugIns) is { } folder ? Path.GetFullPath(folder) : null, result.GetValue(_identities) ?? [], watchdog, timeout, pills)
            : throw new CliException(ExitCode.Usage, fault);
    }
}
