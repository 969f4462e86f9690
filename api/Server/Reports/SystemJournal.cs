using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Linux;

namespace Cluster.Api.Server.Reports;

/// <summary>Reads the logs of this machine's cluster services and of its kernel, across boots.</summary>
internal sealed class SystemJournal(ReportQuestion period, Action<string> gap)
{
    private const string StampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ";
    private const int MaxServiceLines = 3000;
    private const int MaxOtherLines = 500;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(15);
    private static readonly string[] s_kernel = ["_TRANSPORT=kernel"];

    private static readonly string[] s_services =
        ["--unit=clusterd.service", "--unit=lockd.service", "--unit=cluster-dlmd.service", "--unit=cluster-dlmd-release.service"];

    // The unit also contains the agents and the daemons that they start, whose lines may have an application's data.
    private static readonly string[] s_supervisor =
        ["--unit=cluster-services.service", "--identifier=clusterctl", "--identifier=systemd"];

    private readonly string _machine = IdIn("/etc/machine-id");
    private readonly string _host = Environment.MachineName;

    /// <summary>Oldest first. The daemon's memory supplies its lines that have not reached the journal.</summary>
    public async Task<LogLineDocument[]> ReadAsync(CancellationToken cancellation)
    {
        LogLineDocument[] lines = [];

        // systemd.exec(5) sets this. The journal beside any other daemon, such as the demo's, is not about that daemon.
        if (Environment.GetEnvironmentVariable("JOURNAL_STREAM") is { Length: > 0 })
        {
            lines = [.. (await Task.WhenAll(
                ReadBootsAsync("services", s_services, MaxServiceLines, cancellation),
                ReadBootsAsync("supervisor", s_supervisor, MaxOtherLines, cancellation),
                ReadBootsAsync("kernel", s_kernel, MaxOtherLines, cancellation)).ConfigureAwait(false)).SelectMany(each => each)];
        }
        else
        {
            gap("clusterd does not log to a systemd journal, so the log has only the latest lines of the running daemon");
        }

        string boot = IdIn("/proc/sys/kernel/random/boot_id");
        DateTime reached = lines.LastOrDefault(line => line.Source == RecentLog.Source)?.At.AddMilliseconds(10) ?? default;
        IEnumerable<LogLineDocument> unwritten = RecentLog.Shared.Lines.Where(line => line.At > reached);
        return
        [
            .. lines.Concat(unwritten.Select(line => line with { Boot = boot }))
                .Where(line => period.Covers(line.At)).OrderBy(line => line.At),
        ];
    }

    private async Task<IEnumerable<LogLineDocument>> ReadBootsAsync(
        string what, string[] matches, int limit, CancellationToken cancellation)
    {
        List<LogLineDocument> lines = await QueryAsync(matches, period.To, limit, cancellation).ConfigureAwait(false);
        if (lines.Count >= limit && lines[0].At > period.From)
        {
            gap($"the log of the {what} is incomplete before {lines[0].At:u}; use --until for earlier lines");

            // A busy boot must not crowd out the end of the one before it.
            DateTime booted = DateTime.UtcNow.AddMilliseconds(-Environment.TickCount64);
            if (period.Covers(booted))
            {
                List<LogLineDocument> old = await QueryAsync(matches, booted, MaxOtherLines, cancellation).ConfigureAwait(false);
                lines = [.. old.Where(line => line.At < lines[0].At), .. lines];
            }
        }

        // The kernel's command line may hold the password of an iSCSI root.
        return lines.Where(
            line => line.Source != "kernel" || !line.Text.Contains("command line", StringComparison.OrdinalIgnoreCase));
    }

    private async Task<List<LogLineDocument>> QueryAsync(
        string[] matches, DateTime? until, int limit, CancellationToken cancellation)
    {
        // With --merge, because a machine without a stored id has another journal in each boot.
        var start = new ProcessStartInfo(
            "journalctl",
            [
                "--merge", "--quiet", "--no-pager", "--reverse", $"--lines={limit}", "--output=json",
                "--output-fields=MESSAGE,SYSLOG_IDENTIFIER,_TRANSPORT,_MACHINE_ID,_HOSTNAME", .. matches,
            ]);
        if (until is { } end && end < DateTime.UtcNow)
        {
            start.ArgumentList.Add($"--until=@{Math.Max(0, (long)(end - DateTime.UnixEpoch).TotalSeconds) + 1}");
        }

        try
        {
            var ran = await ChildProcess.RunAsync(start, "", s_timeout, killTree: false, cancellation).ConfigureAwait(false);
            if (ran is not { ExitCode: 0 })
            {
                gap($"journalctl failed: {ran?.Error.Trim() ?? $"no answer within {s_timeout.TotalSeconds} s"}");
            }

            string[] entries = ran?.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];
            return [.. entries.Select(Parse).OfType<LogLineDocument>().Reverse()];
        }
        catch (Exception error) when (error is Win32Exception or OperationCanceledException)
        {
            gap($"journalctl failed: {error.Message}");
            return [];
        }
    }

    private LogLineDocument? Parse(string json)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            JsonElement entry = document.RootElement;
            if (Field(entry, "_MACHINE_ID") != _machine && Field(entry, "_HOSTNAME")?.Split('.')[0] != _host)
            {
                return null;
            }

            long microseconds = long.Parse(Field(entry, "__REALTIME_TIMESTAMP") ?? "", CultureInfo.InvariantCulture);
            DateTime at = DateTime.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond);
            string text = Field(entry, "MESSAGE") ?? "(a line of more than 4 KiB)";

            // The journal's time is that of receipt, which is late on a machine in trouble.
            if (text.Split(' ', 2) is [var stamp, var rest] && DateTime.TryParseExact(
                stamp, StampFormat, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime written))
            {
                (at, text) = (written, rest);
            }

            string? source = Field(entry, "_TRANSPORT") == "kernel" ? "kernel" : Field(entry, "SYSLOG_IDENTIFIER");
            return new LogLineDocument(at, Field(entry, "_BOOT_ID") ?? "", source ?? "unknown", text);
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException)
        {
            gap("the journal has entries that can't be read");
            return null;
        }
    }

    // journalctl(1): a field with unprintable characters is an array of bytes, and one that is too long is null.
    private static string? Field(JsonElement entry, string name) => !entry.TryGetProperty(name, out JsonElement value) ? null
        : value.ValueKind != JsonValueKind.Array ? value.GetString()
        : Encoding.UTF8.GetString(value.EnumerateArray().Select(each => each.GetByte()).ToArray());

    private static string IdIn(string path) =>
        File.Exists(path) ? File.ReadAllText(path).Trim().Replace("-", "", StringComparison.Ordinal) : "";
}
