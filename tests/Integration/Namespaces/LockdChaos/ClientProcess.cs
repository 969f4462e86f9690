using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>The test's side of a <see cref="CounterClient"/>, which runs as a process of its own.</summary>
internal sealed class ClientProcess : IDisposable
{
    private readonly CounterClient _client;
    private readonly NodeProcess _process;

    public ClientProcess(NodeDefinition node, string counter)
    {
        string folder = Directory.CreateDirectory(Path.Combine(node.Folder, $"client-{Path.GetFileName(counter)}")).FullName;
        string assembly = typeof(StartupHook).Assembly.Location;
        Log = Path.Combine(folder, "log");
        _client = new CounterClient(folder, node.LockdSocket, counter);
        File.WriteAllText(Journal, "");
        _process = new NodeProcess(
            node, Log, "env", $"DOTNET_STARTUP_HOOKS={assembly}", Path.ChangeExtension(assembly, null),
            folder, node.LockdSocket, counter);
    }

    public string Log { get; }

    public string Journal => _client.Journal;

    /// <summary>Grows with every grant.</summary>
    public long Progress => new FileInfo(Journal).Length;

    public bool HasExited => _process.HasExited;

    public int LateWrites => File.ReadLines(Log).Count(line => line == CounterClient.LateWrite);

    /// <summary>Returns when the client holds its lock, has read the counter, and waits for <see cref="ResumeAsync"/>.</summary>
    public async Task PauseAsync()
    {
        await File.WriteAllTextAsync(_client.PauseFile, "");
        await Eventually.Holds(() => File.Exists(_client.PausedFile), $"the client in {_client.Folder} to get its lock");
    }

    /// <summary>Lets the client write after this time, which it spends stopped by SIGSTOP or asleep.</summary>
    /// <returns>Whether it was stopped.</returns>
    public async Task<bool> ResumeAsync(TimeSpan after, bool stop)
    {
        bool wasStopped = false;
        if (stop)
        {
            wasStopped = await _process.StopAsync(after);
        }
        else
        {
            await Task.Delay(after, TestContext.Current.CancellationToken);
        }

        File.Delete(_client.PausedFile);
        return wasStopped;
    }

    /// <inheritdoc cref="NodeProcess.SignalAsync"/>
    public Task<bool> SignalAsync(string signal) => _process.SignalAsync(signal);

    public async Task EndAsync()
    {
        await File.WriteAllTextAsync(_client.StopFile, "");
        Assert.Equal(0, await Eventually.Ends(_process.ExitAsync(default), $"the client in {_client.Folder} to exit"));
    }

    public void Dispose() => _process.Dispose();
}
