using System.Globalization;
using System.Text;

namespace Cluster.Linux;

/// <summary>The line in <c>/proc/PID/stat</c>. Fields have the numbers of proc_pid_stat(5).</summary>
[Microsoft.CodeAnalysis.Embedded]
internal readonly struct ProcessStat
{
    private const int StateField = 3;
    private const int StartField = 22;

    private readonly string _line;
    private readonly string[] _fields;

    /// <exception cref="FormatException">It is no such line, which must never be taken for the end of a process.</exception>
    public ProcessStat(string line)
    {
        // The name may contain anything, so the fields after it are counted from the last parenthesis.
        _line = line;
        _fields = line[(line.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (_fields.Length <= StartField - StateField)
        {
            throw new FormatException($"cannot parse '{line}' as a line of /proc/PID/stat; check that /proc is a procfs mount");
        }
    }

    public string Name => _line[(_line.IndexOf('(', StringComparison.Ordinal) + 1).._line.LastIndexOf(')')];

    /// <summary>The state of the first thread, which may be a zombie while others run on.</summary>
    public char State => _fields[0][0];

    public int Parent => Field<int>(4);

    public int Group => Field<int>(5);

    public int Session => Field<int>(6);

    /// <summary>User and system time.</summary>
    public ulong CpuTicks => Field<ulong>(14) + Field<ulong>(15);

    public int Threads => Field<int>(20);

    /// <summary>The start in clock ticks since boot.</summary>
    public ulong StartTicks => Field<ulong>(StartField);

    public ulong VirtualBytes => Field<ulong>(23);

    public long ResidentPages => Field<long>(24);

    /// <summary>Whether all threads have exited.</summary>
    public bool IsDead => State is 'Z' or 'X' or 'x' && Threads <= 1;

    /// <summary>Reads it from the folder of a process or thread, such as <c>/proc/self</c>.</summary>
    public static ProcessStat Read(string folder) => new(Encoding.UTF8.GetString(File.ReadAllBytes($"{folder}/stat")));

    /// <summary>Null if it can't be read. That is no evidence that the process has exited: /proc may hide it.</summary>
    public static ProcessStat? TryRead(string folder)
    {
        try
        {
            return Read(folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }

    private T Field<T>(int number)
        where T : IParsable<T> => T.Parse(_fields[number - StateField], CultureInfo.InvariantCulture);
}
