using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>Runs a pod's commands as plain processes, with its own token. A folder stands for the root of its machine.</summary>
internal sealed class NativePod(JsonNode pod, string root, string address, int serverPort) : IDisposable
{
    private readonly Dictionary<string, Process> _processes = [];

    public string Name => pod.Name();

    public string Address => address;

    public string Token => Local("/etc/account/token");

    /// <summary>Where the commands look for the API server.</summary>
    public int ServerPort { get; set; } = serverPort;

    /// <summary>Moves the absolute paths in a text below the root.</summary>
    public string Local(string text) => Regex.Replace(text, @"(?<![\w/])/(var|run|etc)/", $"{root}$0");

    public void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Local(path))!);
        File.WriteAllText(Local(path), text);
    }

    public void Start(string container, params string[] options) =>
        Start(container, Container(container), [.. Words(container, "command"), .. Words(container, "args"), .. options]);

    public async Task<int> ExitAsync(string container)
    {
        await _processes[container].WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(3));
        return _processes[container].ExitCode;
    }

    /// <summary>Stops a container as the kubelet does: its hook, and then SIGTERM.</summary>
    public async Task<int> StopAsync(string container)
    {
        if (Words(container, "lifecycle", "preStop", "exec", "command") is [_, ..] hook)
        {
            Start("hook", Container(container), hook);
            Assert.Equal(0, await ExitAsync("hook"));
        }

        await ProcessRunner.RunAsync("sh", ["-c", $"kill {_processes[container].Id}"], Eventually.Deadline);
        return await ExitAsync(container);
    }

    public void Dispose()
    {
        foreach (Process process in _processes.Values)
        {
            process.Kill();
            process.WaitForExit(Eventually.Deadline);
            process.Dispose();
        }

        _processes.Clear();
    }

    private JsonNode Container(string name) => pod.Containers().Single(container => container.Text("name") == name);

    private string[] Words(string container, params string[] path) => [.. Container(container).Items(path).Select(w => w.Text())];

    private void Start(string name, JsonNode container, string[] words)
    {
        bool isDaemon = words[0] == "clusterd";
        string[] account = isDaemon ? [] : ["--account-dir", "/etc/account"];
        IEnumerable<string> arguments = words.Skip(1).Concat(account)
            .Select(word => Local(Regex.Replace(word, @"\$\((\w+)\)", match => Variable(container, match.Groups[1].Value))));
        string program = RepositoryLayout.Program(isDaemon ? "api/Server" : "api/Cli", words[0]);
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >>\"$0\" 2>&1", $"{root}/{name}.log", program, .. arguments]);
        start.Environment["KUBERNETES_SERVICE_HOST"] = "127.0.0.1";
        start.Environment["KUBERNETES_SERVICE_PORT"] = $"{ServerPort}";
        start.Environment["CLUSTER_BOOT_ID"] = $"boot-of-{pod.Text("spec", "nodeName")}";
        _processes.Add(name, Process.Start(start)!);
    }

    private string Variable(JsonNode container, string name)
    {
        string field = container.Items("env").Single(one => one.Text("name") == name).Text("valueFrom", "fieldRef", "fieldPath");
        return field == "status.hostIP" ? address : pod.Text(field.Split('.'));
    }
}
