using System.CommandLine;
using System.CommandLine.Invocation;
using Cluster.Client.Processes;
using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Server;

/// <summary><c>lockd --end-hung</c>. It judges nothing itself, so what is no hang for the daemon is none here (L8).</summary>
internal sealed class HangProbe(Option<string> memberSocket) : SynchronousCommandLineAction
{
    /// <summary>As with <c>--help</c>, the options that a server requires are not needed.</summary>
    public override bool ClearsParseErrors => true;

    public static Option<string> Build()
    {
        Option<string> option = new("--end-hung")
        {
            Description = "For a liveness probe, without other options: kill a lockd that the clusterd at this member socket "
                + "has found hung and may not signal. Exits with 1 if it has killed one.",
            HelpName = "PATH",
        };
        option.Action = new HangProbe(option);
        return option;
    }

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.GetResult(memberSocket) is not { Tokens: [{ Value: var path }] })
        {
            Console.Error.WriteLine("--end-hung takes the path of the member socket.");
            return 2;
        }

        List<ProcessIdentity> killed = new HungMarks(path).KillMarked(mark => IsDaemons(mark, path));
        killed.ForEach(process => Console.WriteLine($"Killed process {process.Id}, which clusterd has found hung."));
        return killed.Count > 0 ? 1 : 0;
    }

    // Other users may write to the folder, and could otherwise have any process of lockd's user killed.
    private static bool IsDaemons(string mark, string socket) =>
        Libc.statx(Libc.AT_FDCWD, mark, Libc.AT_SYMLINK_NOFOLLOW, Libc.STATX_BASIC_STATS, out Libc.FileStatus file) == 0
        && Libc.statx(Libc.AT_FDCWD, socket, 0, Libc.STATX_BASIC_STATS, out Libc.FileStatus daemon) == 0
        && (file.Mode & Libc.S_IFMT) == Libc.S_IFREG
        && file.Owner == daemon.Owner;
}
