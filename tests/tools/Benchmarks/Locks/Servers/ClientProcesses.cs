using System.Diagnostics;
using System.Globalization;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>Processes that run <see cref="ClientProgram"/>. The same ones serve for all servers.</summary>
internal sealed class ClientProcesses : IDisposable
{
    private const int FewMethods = 5;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    private readonly List<Process> _processes = [];
    private readonly List<ClientTarget> _targets = [];
    private double _lastCompiled;

    public ClientProcesses(int count)
    {
        ProcessStartInfo start = new(Environment.ProcessPath!, [ClientProgram.Command])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_gcServer"] = "0" }, // as a console program has it
        };
        while (_processes.Count < count)
        {
            _processes.Add(Process.Start(start)!);
        }
    }

    /// <summary>Has all clients work until the tiered compiler is done with their code, for at most so many turns.</summary>
    public async Task WarmUpAsync(ClientTarget target, TimeSpan turn, int mostTurns)
    {
        for (int done = 0, quiet = 0; done < mostTurns && quiet < 2; done++)
        {
            await MeasureAsync(target, _processes.Count, TimeSpan.Zero, turn);
            quiet = _lastCompiled <= FewMethods ? quiet + 1 : 0;
        }
    }

    /// <summary>Has the first clients work, each on a lock of its own, and count after <paramref name="lead"/>.</summary>
    /// <exception cref="InvalidOperationException">A client has failed; the cause is on standard error.</exception>
    public async Task<ServerRow> MeasureAsync(ClientTarget target, int clients, TimeSpan lead, TimeSpan duration)
    {
        if (!_targets.Contains(target))
        {
            _targets.Add(target);
        }

        long from = Stopwatch.GetTimestamp() + (long)(lead.TotalSeconds * Stopwatch.Frequency);
        long until = from + (long)(duration.TotalSeconds * Stopwatch.Frequency);
        for (int client = 0; client < clients; client++)
        {
            int key = (_targets.IndexOf(target) * _processes.Count) + client;
            await _processes[client].StandardInput.WriteLineAsync(
                string.Create(CultureInfo.InvariantCulture, $"{target.Kind} {key} {from} {until} {target.Address}"));
        }

        List<double[]> answers = [];
        foreach (Process client in _processes.Take(clients))
        {
            string line = await client.StandardOutput.ReadLineAsync().WaitAsync(s_limit)
                ?? throw new InvalidOperationException($"a client of {target.Name} has failed");
            answers.Add([.. line.Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture))]);
        }

        _lastCompiled = answers.Max(each => each[3]);
        return new ServerRow(
            target.Name,
            target.Kind,
            clients,
            Math.Round(answers.Sum(each => each[0]) / duration.TotalSeconds),
            answers.Select(each => each[1]).Order().ElementAt(clients / 2),
            answers.Max(each => each[2]));
    }

    public void Dispose()
    {
        foreach (Process client in _processes)
        {
            client.Kill();
            client.WaitForExit();
            client.Dispose();
        }
    }
}
