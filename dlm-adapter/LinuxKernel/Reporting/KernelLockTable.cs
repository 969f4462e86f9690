using System.Globalization;
using System.Text.RegularExpressions;

namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>One reading of a lock space's resources from debugfs (<c>dlm/NAME_all</c>), the kernel's only list of them.</summary>
/// <param name="Resources">Those that have locks, in the kernel's order.</param>
/// <param name="Omitted">What is missing, and why; null if nothing is.</param>
internal sealed partial record KernelLockTable(IReadOnlyList<KernelResource> Resources, string? Omitted)
{
    private const string Granted = "2";
    private const string Converting = "3";

    /// <summary>Never throws: what can't be read is reported as omitted.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isEnough">Given how many resources were read, whether to stop before the next.</param>
    public static KernelLockTable Read(string path, Func<int, bool> isEnough)
    {
        List<KernelResource> resources = [];
        string? omitted = null;
        try
        {
            foreach (string line in File.ReadLines(path))
            {
                if (line.StartsWith("lkb ", StringComparison.Ordinal) && resources.Count > 0)
                {
                    KernelResource resource = resources[^1];
                    resource.Locks.Add(ParseLock(line, resource.IsMastered));
                }
                else if (line.StartsWith("rsb ", StringComparison.Ordinal) && !IsHeading(line))
                {
                    if (isEnough(resources.Count))
                    {
                        omitted = $"the kernel's resources after the first {resources.Count}; {path} lists all";
                        break;
                    }

                    resources.Add(ParseResource(line));
                }
            }
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            omitted = $"the kernel's locks, because {path} does not exist; mount debugfs";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException or OverflowException)
        {
            omitted = $"the kernel's locks, because {path} can't be read: {error.Message}";
            resources.Clear();
        }

        resources.RemoveAll(each => each.Locks.Count == 0);
        return new KernelLockTable(resources, omitted);
    }

    // Kernel 6.12 begins with the names of the columns.
    private static bool IsHeading(string line) => line.StartsWith("rsb ptr ", StringComparison.Ordinal);

    // rsb ADDRESS MASTER FIRST FLAGS ROOT RECOVER COUNT LENGTH str|hex NAME. MASTER is 0 on the master.
    private static KernelResource ParseResource(string line)
    {
        string[] fields = Split(line, 11);
        string name = fields[9] == "hex" ? $"0x{fields[10].Replace(" ", "", StringComparison.Ordinal)}"
            : Glock().Match(fields[10]) is { Success: true } glock ? $"{glock.Groups[1].Value}/{glock.Groups[2].Value}"
            : fields[10];
        return new KernelResource(name, IsMastered: fields[2] == "0", []);
    }

    // lkb ID NODE REMOTE-ID PID XID EXFLAGS FLAGS STATUS GRANTED REQUESTED and more. Off the master, NODE names the master.
    private static KernelLock ParseLock(string line, bool isMastered)
    {
        string[] fields = Split(line, 12);
        int node = isMastered ? int.Parse(fields[2], CultureInfo.InvariantCulture) : 0;
        return new KernelLock(
            node,
            uint.Parse(fields[node == 0 ? 1 : 3], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
            int.Parse(fields[4], CultureInfo.InvariantCulture),
            fields[8] is Granted or Converting ? ParseMode(fields[9]) : null,
            fields[8] is Granted ? null : ParseMode(fields[10]));
    }

    // The kernel numbers the modes as LockMode does, and has -1 for none.
    private static LockMode? ParseMode(string field) => field is [>= '0' and <= '5'] ? (LockMode)(field[0] - '0') : null;

    private static string[] Split(string line, int count) => line.Split(' ', count) is var fields && fields.Length == count
        ? fields
        : throw new FormatException("its format is unknown");

    /// <summary>GFS2's names: a type and a number, padded to 24 columns. Its tools write <c>TYPE/NUMBER</c>.</summary>
    [GeneratedRegex("^(?=.{24}$) +([0-9a-f]+) +([0-9a-f]+)$")]
    private static partial Regex Glock();
}
