using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>Prometheus, Alertmanager and a webhook that stands for whoever is on call, all on loopback.</summary>
internal sealed partial class AlertStack : IAsyncDisposable
{
    private static readonly string[] s_programs = ["prometheus", "prometheus-alertmanager"];
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web);

    private readonly TemporaryFolder _folder = new();
    private readonly List<Process> _processes = [];
    private readonly ConcurrentQueue<string> _log = [];
    private readonly ConcurrentQueue<Page> _pages = [];
    private readonly ConcurrentQueue<string> _notifications = [];
    private readonly HttpListener _webhook = new();
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(10) };
    private readonly Uri _prometheus;
    private readonly Uri _alertmanager;
    private readonly int _nodes;
    private readonly Task _answering;

    private AlertStack(int[] apiPorts, bool hasShippedRoutes)
    {
        IReadOnlyList<int> ports = FreePorts.Take(3);
        (int prometheus, int alertmanager, int webhook) = (ports[0], ports[1], ports[2]);
        _nodes = apiPorts.Length;
        _prometheus = new Uri($"http://127.0.0.1:{prometheus}");
        _alertmanager = new Uri($"http://127.0.0.1:{alertmanager}");
        _webhook.Prefixes.Add($"http://127.0.0.1:{webhook}/");
        _webhook.Start();
        _answering = Task.Run(AnswerAsync);

        // As shipped, but for the patience.
        string rules = File.ReadAllText(Path.Combine(RepositoryLayout.Root, "helm/cluster/files/alerts.yaml"));
        File.WriteAllText(_folder["alerts.yaml"], hasShippedRoutes ? Faster(rules) : For().Replace(rules, "for: 1s"));
        File.WriteAllText(_folder["prometheus.yaml"], $$"""
            global: { scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s }
            rule_files: [alerts.yaml]
            alerting: { alertmanagers: [{ static_configs: [{ targets: ["127.0.0.1:{{alertmanager}}"] }] }] }
            scrape_configs:
              - job_name: cluster
                honor_labels: true
                static_configs: [{ targets: [{{string.Join(", ", apiPorts.Select(port => $"\"127.0.0.1:{port}\""))}}] }]
            """);
        File.WriteAllText(_folder["alertmanager.yaml"], hasShippedRoutes ? ShippedRoutes(webhook) : $$"""
            route: { receiver: on-call, group_by: [alertname], group_wait: 0s, group_interval: 1s, repeat_interval: 1h }
            receivers: [{ name: on-call, webhook_configs: [{ url: "http://127.0.0.1:{{webhook}}/", send_resolved: true }] }]
            """);
        Run(
            "prometheus-alertmanager",
            $"--config.file={_folder["alertmanager.yaml"]}",
            $"--storage.path={_folder["alertmanager"]}",
            $"--web.listen-address=127.0.0.1:{alertmanager}",
            "--cluster.listen-address=");
        Run(
            "prometheus",
            $"--config.file={_folder["prometheus.yaml"]}",
            $"--storage.tsdb.path={_folder["series"]}",
            $"--web.listen-address=127.0.0.1:{prometheus}",
            "--rules.alert.resend-delay=1s");
    }

    public static bool Installed => Programs.Installed(s_programs);

    public static string Missing => Programs.Missing(s_programs);

    /// <summary>Each call of the webhook, as its alerts' names, subjects and causes, unless it tells of a busy machine.</summary>
    public IReadOnlyCollection<string> Notifications => _notifications;

    /// <summary>Starts all of it; the daemons' APIs are at these ports.</summary>
    public static AlertStack Start(IEnumerable<int> apiPorts) => new([.. apiPorts], hasShippedRoutes: false);

    /// <summary>With the shipped routes and inhibit rules, and all waits <see cref="Scaled"/>, which keeps their order.</summary>
    public static AlertStack StartWithShippedRoutes(IEnumerable<int> apiPorts) => new([.. apiPorts], hasShippedRoutes: true);

    public static TimeSpan Scaled(TimeSpan shipped) => shipped / 4;

    /// <summary>Whether Alertmanager is ready, and Prometheus has heard from every node that it is part of a majority.</summary>
    public async Task<bool> SeesAllAsync()
    {
        try
        {
            await _http.GetStringAsync(new Uri(_alertmanager, "/-/ready"));
            string answer = await _http.GetStringAsync(new Uri(_prometheus, "/api/v1/query?query=sum(cluster_quorate)"));
            return answer.Contains($"\"{_nodes}\"]", StringComparison.Ordinal);
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            // It is starting.
            return false;
        }
    }

    /// <summary>Waits until an alert has come.</summary>
    public async Task<Page> PageAsync(string alert, string status)
    {
        Page? Find() => _pages.FirstOrDefault(page => page.Status == status && page.Labels["alertname"] == alert);
        await Eventually.Holds(() => Find() is not null, $"{alert} to be {status}", Log);
        return Find()!;
    }

    /// <summary>What came and what the programs said, for the message of a test that fails.</summary>
    public string Log() => string.Join('\n', [.. _pages.Select(page => $"{page.Status} {page.Labels["alertname"]}"), .. _log.TakeLast(40)]);

    public async ValueTask DisposeAsync()
    {
        foreach (Process process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _webhook.Close();
        await _answering;
        _http.Dispose();
        _folder.Dispose();
    }

    private static string ShippedRoutes(int webhook) =>
        Faster(File.ReadAllText(Path.Combine(RepositoryLayout.Root, "helm/cluster/files/alertmanager.yaml"))).Replace(
            "- name: on-call",
            $$"""- { name: on-call, webhook_configs: [{ url: "http://127.0.0.1:{{webhook}}/", send_resolved: false }] }""",
            StringComparison.Ordinal);

    private static string Faster(string yaml) => Waits().Replace(yaml, wait =>
    {
        int seconds = int.Parse(wait.Groups["count"].Value, CultureInfo.InvariantCulture) * (wait.Value.EndsWith('m') ? 60 : 1);
        return $"{(long)Scaled(TimeSpan.FromSeconds(seconds)).TotalMilliseconds}ms";
    });

    private static string Brief(Page page) =>
        $"{page.Labels["alertname"]} {page.Labels.GetValueOrDefault("subject")} {page.Labels.GetValueOrDefault("cause")}".Trim();

    private void Run(string program, params string[] arguments)
    {
        Process process = Process.Start(new ProcessStartInfo(Programs.Find(program)!, arguments) { RedirectStandardError = true, RedirectStandardOutput = true })!;
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
        _processes.Add(process);
    }

    private async Task AnswerAsync()
    {
        while (true)
        {
            try
            {
                HttpListenerContext call = await _webhook.GetContextAsync();
                Call? told = await JsonSerializer.DeserializeAsync<Call>(call.Request.InputStream, s_json);
                foreach (Page page in told!.Alerts)
                {
                    _pages.Enqueue(page);
                }

                string notification = string.Join(", ", told.Alerts.Select(Brief));
                if (!BusyMachine().IsMatch(notification))
                {
                    _notifications.Enqueue(notification);
                }

                call.Response.Close();
            }
            catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
            {
                // Closed: the test is over.
                return;
            }
        }
    }

    private sealed record Call(Page[] Alerts);

    [GeneratedRegex(@"\bfor: \d+[smh]$", RegexOptions.Multiline)]
    private static partial Regex For();

    [GeneratedRegex(@"(?<=\b(for|group_wait|group_interval): )(?<count>\d+)[sm]$", RegexOptions.Multiline)]
    private static partial Regex Waits();

    [GeneratedRegex("NodeStalls|LeaseMargin|DiskSlow|DiskFilling|slow-disk")]
    private static partial Regex BusyMachine();
}
