using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Locks.Inspection;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>A lock space of two members, and what such members answer.</summary>
internal static class LockAnswers
{
    public static GroupDocument Group(string name) => new()
    {
        Name = name,
        Url = $"/v1/groups/{name}",
        State = GroupState.Starting,
        Generation = 7,
        RequiredEvidence = Evidence.ObservedOff,
        Members = [new GroupMemberDocument(11, 0, "n1", 1, "127.0.0.1:1", 7), new GroupMemberDocument(12, 1, "n2", 2, "127.0.0.1:2", 6)],
        Departed = [],
        WaitsFor = ["ack of n2"],
        Waits = [new("ack", "ack of n2", "n2")],
    };

    public static string Member(string? waitsFor = null, string? staysFor = null) => JsonSerializer.Serialize(
        new LockMemberReport
        {
            Manager = "in-process",
            State = waitsFor is null ? "granting" : "recovering",
            WaitsFor = waitsFor,
            StaysFor = staysFor,
            LeaseHeld = true,
            Generation = 7,
            Held = 5,
            Waiting = 1,
            Mastered = 3,
            MasteredLocks = 6,
            Contended = 1,
            DirectoryEntries = 2,
            Granted = 100,
            Recoveries = 2,
            Deadlocks = 3,
            Waits = new LockWaitTimes { Counts = [10, 0, 1, 0, 0, 0, 1], TotalMs = 70_500 },
        },
        InspectionJson.Default.LockMemberReport);

    public static string Resources(string[] names, string? next = null) => Page(
        [.. names.Select(name => new ResourceReport { Name = name, Locks = [Holder] })], next);

    /// <summary>One resource, held in PR by the member on n1, wanted in EX by that on n2.</summary>
    public static string Contended(string name, string? next = null) => Page(
        [new ResourceReport { Name = name, Locks = [Holder, new LockReport { Id = "m12/4", Member = 12, State = "waiting", Wants = "EX", WaitsFor = ["m11/9"] }] }], next);

    /// <summary>Answers for both members: the first masters a contended resource, and each names the processes of its own locks.</summary>
    public static string WithProcesses(ulong member, string text)
    {
        LockQuestion question = LockQuestion.Parse(text);
        LockProcess process = new() { Id = 4700 + (int)member, Command = "billing", Session = 3 };
        return question.Topic switch
        {
            LockTopic.Resources => member == 11 ? Contended("accounts/17") : Resources([]),
            LockTopic.Processes => JsonSerializer.Serialize(
                new LockProcessReport { Processes = question.Locks!.ToDictionary(id => id, _ => process) }, InspectionJson.Default.LockProcessReport),
            LockTopic.EndSessions or LockTopic.CountSessions => question.Process == process.Id ? """{"ended":1,"held":2}""" : """{"ended":0,"held":0}""",
            _ => Member(),
        };
    }

    private static LockReport Holder => new() { Id = "m11/9", Member = 11, State = "granted", Mode = "PR", Token = 77 };

    private static string Page(IReadOnlyList<ResourceReport> resources, string? next) =>
        JsonSerializer.Serialize(new ResourcePage { Resources = resources, Next = next }, InspectionJson.Default.ResourcePage);
}
