using System.Text.Json;
using Cluster.Locks.Inspection;

namespace Cluster.Api.Page.Tests.Support;

/// <summary>What the members of a lock space answer.</summary>
internal static class LockScenes
{
    // The other locks have no process, as those of release 0.6.0.
    private static readonly Dictionary<string, LockProcess> s_processes = new()
    {
        ["m11/9"] = new() { Id = 4711, Command = "billing" },
        ["m12/4"] = new() { Id = 4712, Command = "shop", Session = 3, SessionEnded = true },
    };

    /// <summary>Three members; one request waits for a holder on another node.</summary>
    public static string Calm(ulong member, string question) => Answer(question, member == 11
        ?
        [
            Resource("orders/7431", Held("m11/9", 11, "EX", 70_368_744_177_671), Waiting("m12/4", 12, "PR", "m11/9")),
            Resource("orders/7432", Held("m12/7", 12, "PR"), Held("m13/2", 13, "PR")),
        ]
        : []);

    /// <summary>Two readers of one record that both want to write it, and two more behind them.</summary>
    public static string Deadlock(ulong member, string question) => Answer(question, member == 11
        ?
        [
            Resource(
                "stock/42",
                Converting("m11/9", 11, "m12/4"),
                Converting("m12/4", 12, "m11/9"),
                Waiting("m13/8", 13, "EX", "m11/9", "m12/4"),
                Waiting("m13/9", 13, "PR", "m13/8")),
            Resource("orders/7431", Held("m11/3", 11, "EX"), Waiting("m12/5", 12, "PR", "m11/3")),
        ]
        : []);

    /// <summary>So many resources, each with a request that waits.</summary>
    public static Func<ulong, string, string> Busy(int resources) => (member, question) => Answer(
        question,
        [.. Enumerable.Range(0, resources).Select(each => Resource($"row/{member}/{each}", Held($"m11/{member}{each}", 11, "EX"), Waiting($"m12/{member}{each}", 12, "EX", $"m11/{member}{each}")))]);

    /// <summary>A resource of this name, on which somebody waits.</summary>
    public static Func<ulong, string, string> Named(string name) => (_, question) => Answer(question, [Resource(name, Held("m11/9", 11, "EX"), Waiting("m12/4", 12, "PR", "m11/9"))]);

    private static string Answer(string question, ResourceReport[] resources)
    {
        LockQuestion asked = LockQuestion.Parse(question);
        if (asked.Topic == LockTopic.Member)
        {
            return LockAnswers.Member();
        }

        if (asked.Topic == LockTopic.Processes)
        {
            var report = new LockProcessReport { Processes = asked.Locks!.Where(s_processes.ContainsKey).ToDictionary(id => id, id => s_processes[id]) };
            return JsonSerializer.Serialize(report, InspectionJson.Default.LockProcessReport);
        }

        ResourceReport[] found = [.. resources.Where(resource => asked.Filter switch
        {
            ResourceFilter.Contended => resource.Locks.Any(each => each.Wants is not null),
            ResourceFilter.Orphaned => resource.Locks.Any(each => each.Orphan == true),
            _ => true,
        }).Where(resource => asked.Name is null || resource.Name == asked.Name).Take(asked.Limit)];
        return JsonSerializer.Serialize(new ResourcePage { Resources = found, Next = null }, InspectionJson.Default.ResourcePage);
    }

    private static ResourceReport Resource(string name, params LockReport[] locks) => new() { Name = name, Locks = locks };

    private static LockReport Held(string id, ulong member, string mode, ulong token = 0) => new() { Id = id, Member = member, State = "granted", Mode = mode, Token = token == 0 ? null : token };

    private static LockReport Waiting(string id, ulong member, string wants, params string[] waitsFor) => new() { Id = id, Member = member, State = "waiting", Wants = wants, WaitsFor = waitsFor };

    private static LockReport Converting(string id, ulong member, params string[] waitsFor) => new() { Id = id, Member = member, State = "converting", Mode = "PR", Wants = "EX", WaitsFor = waitsFor };
}
