using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Orders that take their time (DSP0266, 12.2).</summary>
internal sealed class TaskTable(RedfishFaults faults)
{
    public const string Path = "/redfish/v1/TaskService";

    private readonly List<Entry> _tasks = [];

    private sealed record Entry(int Id, long Started, TimeSpan Takes, bool Fails, Action Effect)
    {
        public bool Done { get; set; }
    }

    /// <summary>Begins one; <paramref name="effect"/> comes about when it completes.</summary>
    public Reply Begin(Action effect, Func<string, string> location)
    {
        var fails = faults.TasksThatFail > 0;
        faults.TasksThatFail -= fails ? 1 : 0;
        var task = new Entry(_tasks.Count + 1, Stopwatch.GetTimestamp(), faults.TasksNeverEnd ? TimeSpan.MaxValue : faults.TaskTakes, fails, effect);
        _tasks.Add(task);
        var monitor = faults.ShowsTaskForMonitor ? TaskPath(task) : $"{Path}/TaskMonitors/{task.Id}";
        return new Reply(202, Describe(task))
        {
            Headers = { ["Location"] = location(monitor), ["Retry-After"] = faults.RetryAfterSeconds.ToString(CultureInfo.InvariantCulture) },
        };
    }

    /// <summary>Brings about the effects that are due.</summary>
    public void Advance()
    {
        foreach (var task in _tasks.Where(task => !task.Done && Stopwatch.GetElapsedTime(task.Started) >= task.Takes))
        {
            task.Done = true;
            if (!task.Fails)
            {
                task.Effect();
            }
        }
    }

    public Reply? Get(string path)
    {
        if (path == Path)
        {
            return Reply.Of(new JsonObject
            {
                ["@odata.id"] = Path,
                ["@odata.type"] = "#TaskService.v1_2_1.TaskService",
                ["Id"] = "TaskService",
                ["Name"] = "Task Service",
                ["ServiceEnabled"] = true,
                ["Tasks"] = Collections.Link($"{Path}/Tasks"),
            });
        }

        if (path == $"{Path}/Tasks")
        {
            return Reply.Of(Collections.Of(path, "#TaskCollection.TaskCollection", "Tasks", _tasks.Select(TaskPath)));
        }

        foreach (var task in _tasks)
        {
            if (path == TaskPath(task))
            {
                return Reply.Of(Describe(task));
            }

            if (path == $"{Path}/TaskMonitors/{task.Id}")
            {
                return !task.Done ? new Reply(202, Describe(task))
                    : task.Fails ? ErrorBodies.Error(500, "GeneralError")
                    : Reply.Of(new JsonObject { ["@Message.ExtendedInfo"] = new JsonArray(ErrorBodies.Message("Success")) });
            }
        }

        return null;
    }

    private static string TaskPath(Entry task) => $"{Path}/Tasks/{task.Id}";

    private static JsonObject Describe(Entry task) => new()
    {
        ["@odata.id"] = TaskPath(task),
        ["@odata.type"] = "#Task.v1_7_4.Task",
        ["Id"] = task.Id.ToString(CultureInfo.InvariantCulture),
        ["Name"] = "Reset",
        ["TaskState"] = !task.Done ? "Running" : task.Fails ? "Exception" : "Completed",
        ["TaskStatus"] = task is { Done: true, Fails: true } ? "Critical" : "OK",
        ["TaskMonitor"] = $"{Path}/TaskMonitors/{task.Id}",
        ["Messages"] = new JsonArray(task is { Done: true, Fails: true } ? [ErrorBodies.Message("GeneralError")] : []),
    };
}
