using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>A process of readers (<see cref="ReaderProgram"/>), from outside.</summary>
internal sealed class ReaderProcess : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);
    private readonly Process _process;
    private readonly string _file;

    private ReaderProcess(Process process, string file) => (_process, _file) = (process, file);

    /// <summary>Processor time it has used, in seconds.</summary>
    public double Seconds => ThreadUsage.Read(_process.Id).Seconds;

    /// <summary>Starts one.</summary>
    /// <param name="socket">The daemon's.</param>
    /// <param name="after">The position after which the readers read.</param>
    /// <param name="count">How many.</param>
    /// <param name="file">Where it is to write what it heard.</param>
    public static ReaderProcess Start(string socket, string after, int count, string file)
    {
        Process process = Process.Start(new ProcessStartInfo(
            Environment.ProcessPath!, ["fan-out-readers", socket, after, count.ToString(CultureInfo.InvariantCulture), file])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        return new ReaderProcess(process, file);
    }

    /// <summary>Waits until all its streams have begun.</summary>
    /// <exception cref="InvalidOperationException">They have not; what is wrong is on standard error.</exception>
    public async Task UntilReadyAsync(CancellationToken cancellation)
    {
        if (await _process.StandardOutput.ReadLineAsync(cancellation) != ReaderProgram.Ready)
        {
            throw new InvalidOperationException("a subscriber process exited before its streams had started");
        }
    }

    /// <summary>Has it end, and reads what it heard.</summary>
    /// <returns>For each reader how many nodes it was told are down, and when it had each event.</returns>
    public async Task<IReadOnlyList<(int Downs, long[] Heard)>> EndAsync()
    {
        _process.StandardInput.Close();
        using CancellationTokenSource limit = new(s_limit);
        await _process.WaitForExitAsync(limit.Token);
        if (_process.ExitCode != 0)
        {
            throw new InvalidOperationException($"a subscriber process exited with {_process.ExitCode}");
        }

        using BinaryReader reader = new(File.OpenRead(_file));
        var readers = new (int Downs, long[] Heard)[reader.ReadInt32()];
        for (int i = 0; i < readers.Length; i++)
        {
            readers[i] = (reader.ReadInt32(), new long[reader.ReadInt32()]);
            reader.BaseStream.ReadExactly(MemoryMarshal.AsBytes(readers[i].Heard.AsSpan()));
        }

        return readers;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }
}
