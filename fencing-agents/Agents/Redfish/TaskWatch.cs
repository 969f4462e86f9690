using System.Text.Json;
using Cluster.Fencing.Redfish.Http;
using Cluster.Fencing.Redfish.Model;
using Cluster.Fencing.Redfish.Session;

namespace Cluster.Fencing.Redfish;

/// <summary>
/// The task that a service made of an order (DSP0266, 12.2). It tells early that an order failed; that it succeeded is told by nothing but the power state.
/// </summary>
internal sealed class TaskWatch(RedfishConnection bmc, SecretShield shield, string monitor, TimeSpan? wait)
{
    private static readonly string[] s_failed = ["Exception", "Killed", "Cancelled"];
    private static readonly string[] s_ended = ["Completed", .. s_failed];

    private Deadline _rest = new(wait ?? TimeSpan.Zero);
    private bool _over;

    /// <summary>What the task last said of itself, for people.</summary>
    public string State { get; private set; } = "has not reported its state";

    /// <summary>Whether it failed.</summary>
    public bool Failed { get; private set; }

    /// <summary>The task of an answer; null when the service made none.</summary>
    public static TaskWatch? Of(RedfishAnswer answer, RedfishConnection bmc, SecretShield shield)
    {
        var body = answer.TryObject();
        var task = body is { } some && IsTask(some);
        if (answer.Status != 202 && !task)
        {
            return null;
        }

        var monitor = answer.Location;
        if (string.IsNullOrEmpty(monitor) && task)
        {
            monitor = Fields.Text(body, "TaskMonitor") is { Length: > 0 } told ? told : Fields.Text(body, "@odata.id");
        }

        var watch = new TaskWatch(bmc, shield, monitor ?? "", answer.RetryAfter) { _over = string.IsNullOrEmpty(monitor) };
        watch.Hear(body);
        return watch;
    }

    /// <summary>Asks how it goes, if the service wants to be asked by now.</summary>
    public async Task LookAsync()
    {
        if (_over || _rest.Remaining > TimeSpan.Zero)
        {
            return;
        }

        RedfishAnswer answer;
        try
        {
            answer = await bmc.LookAsync(monitor).ConfigureAwait(false);
        }
        catch (RedfishException)
        {
            // The monitor is optional. The power state is asked for as well, and by that an unreachable service is found.
            _over = true;
            return;
        }

        _rest = new Deadline(answer.RetryAfter ?? TimeSpan.Zero);
        if (answer.Status is 202 or 429 or 502 or 503 or 504)
        {
            Hear(answer.TryObject());
            return;
        }

        // A failure without a Redfish message is the monitor's own, not the order's.
        if (answer.Status is 401 or 403 or 404 or 405 or 410 or 501 || (!answer.Succeeded && answer.TryObject() is null))
        {
            // The monitor of a task that has ended may be gone; it may also be shown to others only.
            _over = true;
            State = $"is not shown any more ({answer.Status})";
            return;
        }

        // Afterwards the monitor answers as the order would have been answered.
        var body = answer.TryObject();
        _over = !(body is { } task && IsTask(task));
        Hear(body);
        if (!answer.Succeeded)
        {
            End(failed: true, $"failed with {answer.Status}", ErrorWords.From(body));
        }
    }

    private static bool IsTask(JsonElement body) =>
        Fields.Text(body, "TaskState").Length > 0 || Fields.Text(body, "@odata.type").StartsWith("#Task.", StringComparison.OrdinalIgnoreCase);

    private void Hear(JsonElement? body)
    {
        var state = Fields.Text(body, "TaskState");
        if (state.Length == 0)
        {
            return;
        }

        State = $"reports {shield.Clean(state)}";
        if (s_ended.Contains(state, StringComparer.OrdinalIgnoreCase))
        {
            var failed = s_failed.Contains(state, StringComparer.OrdinalIgnoreCase)
                || Fields.Text(body, "TaskStatus").Equals("Critical", StringComparison.OrdinalIgnoreCase);
            End(failed, State, failed ? ErrorWords.From(body) : null);
        }
    }

    private void End(bool failed, string state, ErrorWords? words)
    {
        _over = true;
        Failed = failed;
        State = words is { Text.Length: > 0 } ? $"{state} ({shield.Clean(words.Text)})" : state;
    }
}
