using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>
/// The processes of a unit, and the units that stop with it. <c>systemctl stop</c> does not wait for those units, and with
/// <c>KillMode=process</c> it calls a unit inactive whose workers run on.
/// </summary>
internal sealed class UnitFootprint(string name, ResourcePrograms programs) : IFootprint
{
    private readonly HashSet<(LocalProcess Process, int Signal)> _signalled = [];

    public string Identity => name;

    public Leftover? Find(int signal)
    {
        List<Leftover> found = [];
        HashSet<string> seen = [name];
        for (string[] next = [name]; next.Length > 0;)
        {
            SystemdUnit[] units = SystemdUnit.ReadAsync(next, programs).GetAwaiter().GetResult()
                ?? throw new IOException($"'systemctl show {next[0]}' has failed");
            found.AddRange(units.Select(unit => Find(unit, signal)).OfType<Leftover>());
            next = [.. units.SelectMany(unit => unit.Parts).Where(seen.Add)];
        }

        return found.Find(each => each.IsEnding) ?? found.FirstOrDefault();
    }

    private static bool IsIn(string group, LocalProcess process) => process.LinesOf("cgroup").Any(line =>
        line.Split(':', 3) is [_, "" or "name=systemd", var path]
        && $"{path}/".IndexOf($"{group}/", StringComparison.Ordinal) switch
        {
            0 => true,

            // systemd names it from the root of its cgroup namespace. So does a container's own systemd, for other units.
            > 0 => LocalProcess.LinkOf($"{process.Folder}/ns/pid") == LocalProcess.LinkOf("/proc/self/ns/pid"),
            _ => false,
        });

    private Leftover? Find(SystemdUnit unit, int signal)
    {
        if (unit["ActiveState"] is not ("inactive" or "failed"))
        {
            // A socket or a timer that is part of a unit may be active on every node, and runs nothing itself.
            bool isStopping = unit["ActiveState"] == "deactivating" || unit["Job"] is not ("" or "0");
            return isStopping || SystemdUnit.RunsPrograms(unit.Name)
                ? new Leftover($"{unit.Name} is still {unit["ActiveState"]}; see 'systemctl status {unit.Name}'", isStopping)
                : null;
        }

        // systemd keeps the cgroup of a stopped unit for as long as it has a process.
        if (unit["ControlGroup"] is not { Length: > 1 } group
            || LocalProcess.All().FindAll(process => IsIn(group, process)) is not { Count: > 0 } left)
        {
            return null;
        }

        string text = $"{unit.Name} has left {LocalProcess.Describe(left)} running";
        if (signal == 0 || left.Exists(process => process.IsVital))
        {
            return new Leftover($"{text}, which must end first");
        }

        int sent = unit["SendSIGKILL"] == "no" ? Libc.SIGTERM : signal;
        left.FindAll(process => _signalled.Add((process, sent))).ForEach(process => process.Signal(sent));
        return new Leftover($"{text}; sending {(sent == Libc.SIGKILL ? "SIGKILL" : "SIGTERM")}", IsEnding: true);
    }
}
