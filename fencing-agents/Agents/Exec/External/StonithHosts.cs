using System.Globalization;
using System.Text.RegularExpressions;

namespace Cluster.Fencing.Exec.External;

/// <summary>
/// Finds the argument by which a plug-in switches one host and no other. Each plug-in of cluster-glue 1.0.12 reads it in its own
/// way: exactly, as a prefix, as a pattern, up to the first dot, or not at all. The verifying agent reads only the target, so
/// it would not notice that another machine went off.
/// </summary>
internal sealed class StonithHosts(StonithOptions options, StonithRun run, string target)
{
    private static readonly FileLimit s_outletFile = new("a list of outlets", 1024 * 1024);

    /// <summary>One argument for each of the target's hosts, or the failure of a call that was needed to find them.</summary>
    /// <exception cref="FenceConfigurationException">The plug-in could miss a host, or switch another.</exception>
    public async Task<(IReadOnlyList<string> Arguments, FenceResult? Failed)> ResolveAsync(IReadOnlyList<string> hosts)
    {
        // vmware lists only running machines, so its own list would never allow an "on".
        (IReadOnlyList<string> listed, FenceResult? failed) = options.PluginKind == "vmware"
            ? (Entries("host_map").Select(entry => entry.Host).ToArray(), null)
            : await run.HostsAsync().ConfigureAwait(false);
        if (failed is not null)
        {
            return ([], failed);
        }

        string[] spelled = [.. hosts.Select(host => AsListed(host, listed))];
        switch (options.PluginKind)
        {
            case "vcenter":
                return (spelled, await CheckMachinesAsync(spelled).ConfigureAwait(false));
            case "rackpdu" when options.Setting("outlet_config") is not ("" or "none") and var file:
                return ([.. spelled.Select(host => ForOutletFile(host, file))], null);
            case "vmware":
                Array.ForEach(spelled, host => CheckFirstMatch(host, listed));
                break;
            case "ippower9258" when Array.Find(spelled, host => host.Contains('.', StringComparison.Ordinal)) is { } dotted:
                throw Wrong($"cuts '{dotted}' at its first dot. Give the outlet a name without one, and set 'hostMap'.");
        }

        return (spelled, null);
    }

    // Host names have no case, but most plug-ins compare them exactly.
    private string AsListed(string host, IReadOnlyList<string> listed) => listed.Contains(host, StringComparer.Ordinal) ? host
        : listed.Where(each => each.Equals(host, StringComparison.OrdinalIgnoreCase)).Distinct().ToArray() switch
        {
            [var only] => only,
            [] => throw Wrong(
                $"does not list '{host}' among the hosts that it can stop ({string.Join(", ", listed.Take(20))}). "
                + "Set 'hostMap', or correct its parameter 'hostname' or 'hostlist'."),
            var several => throw Wrong($"lists '{host}' as {string.Join(" and ", several)}. Name the right one in 'hostMap'."),
        };

    // vcenter takes any machine of the inventory whose name begins with the wanted one, in any case.
    private async Task<FenceResult?> CheckMachinesAsync(string[] hosts)
    {
        const string Instead = "use exec:fence_vmware_rest";
        var answer = await run.CallAsync("listvms", null, run.Remaining).ConfigureAwait(false);
        if (answer.ExitCode != 0)
        {
            return run.Failed("listvms", answer);
        }

        if (answer.OutputCut)
        {
            throw Wrong($"lists too many virtual machines to check their names. Limit what its user sees, or {Instead}.");
        }

        // Each line has a name and a power state.
        var lines = answer.Output.Split('\n').Select(line => line.TrimEnd());
        string[] machines = [.. lines.Select(line => line[..(line.LastIndexOf(' ') + 1)].TrimEnd())];
        foreach (var wanted in hosts.Select(host => Entries("HOSTLIST").LastOrDefault(entry => entry.Host == host).Value ?? host))
        {
            var matches = machines.Where(name => name.StartsWith(wanted, StringComparison.OrdinalIgnoreCase)).ToList();
            var own = matches.FindIndex(name => name.Length == wanted.Length || name[wanted.Length] == '.');
            if (own < 0)
            {
                throw Wrong($"finds no virtual machine named '{wanted}'. Write its full name in 'HOSTLIST'.");
            }

            matches.RemoveAt(own);
            if (matches is [var other, ..])
            {
                throw Wrong(
                    $"matches names by prefix, and could switch '{other}' instead of '{wanted}'. "
                    + $"Rename the virtual machine so that no other name begins with its name, or {Instead}.");
            }
        }

        return null;
    }

    // rackpdu runs grep with the argument, and takes the outlet of the first line that is found.
    private string ForOutletFile(string host, string file)
    {
        string[] lines;
        try
        {
            lines = BoundedFile.ReadLines(Path.Combine("/", file), s_outletFile);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Wrong($"can't use its 'outlet_config': {error.Message} Put the file on every node.");
        }

        var pattern = AsPattern(host);
        string[][] entries = [.. lines.Select(line => line.Split('=', StringSplitOptions.TrimEntries))];
        var own = Array.FindAll(entries, parts => parts[0] == host);
        own = own.Length > 0 ? own : Array.FindAll(entries, parts => parts[0].StartsWith($"{host}.", StringComparison.Ordinal));
        if (own is not [[var name, var outlet]] || !byte.TryParse(outlet, NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            throw Wrong($"needs exactly one line '{host}=OUTLET' in {file}. Give each supply a name of its own there.");
        }

        // The shell expands the argument, so the pattern has no * and no brackets.
        return lines.Count(line => Regex.IsMatch(line, pattern)) == 1
            ? host
            : $@"^\s\{{0,\}}{AsPattern(name).Replace(".", @"\.", StringComparison.Ordinal)}\s\{{0,\}}=";
    }

    // vmware takes the first entry that the argument matches as a regular expression.
    private void CheckFirstMatch(string host, IReadOnlyList<string> listed)
    {
        var pattern = $"^{AsPattern(host)}$";
        if (listed.First(each => Regex.IsMatch(each, pattern)) is var first && first != host)
        {
            throw Wrong($"reads '{host}' as a pattern, and would switch '{first}'. Put '{host}' first in 'host_map'.");
        }
    }

    // Of these characters only the dot has a meaning in a pattern.
    private string AsPattern(string host) => host.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-')
        && host[0] != '-'
            ? host
            : throw Wrong($"reads '{host}' as a pattern. Use a name of letters, digits, '.', '_' and '-', and set 'hostMap'.");

    // host=value;host=value
    private IEnumerable<(string Host, string? Value)> Entries(string parameter) => options.Setting(parameter)
        .Split(';', StringSplitOptions.RemoveEmptyEntries)
        .Select(entry => entry.Split('='))
        .Select(parts => (parts[0], parts is [_, { Length: > 0 } value, ..] ? value : null));

    private FenceConfigurationException Wrong(string complaint) =>
        new($"Fence device '{options.Device}' can't switch {target}: {run.Plugin} {complaint}");
}
