using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>One work, with its faults at their phase, and the verdict.</summary>
internal static class Round
{
    public static async Task<RoundResult> RunAsync(Room room, TimeSpan watch)
    {
        RoundPlan plan = room.Plan;
        Cell cell = plan.Cell;
        (Machine worked, Machine target) = await new Installation(room).RunAsync();
        Machine other = room.Members.Where(each => each != target)
            .OrderBy(each => plan.Draw($"second fault on {each.Name}", 0, 1000)).First();
        target.IsTarget = cell.Fault != FaultKind.None;
        other.IsTarget = plan.Second != FaultKind.None;

        await using Faults faults = new(room);
        Terminal terminal = new(room, worked);
        List<Task> strikes = [];
        bool isWorkDone;
        try
        {
            Reach(Phase.Before, 0);
            await Task.Delay(cell.Phase == Phase.Before ? plan.Draw("before", 500, 4000) : 0);
            Reach(Phase.Start, plan.Draw("start", 1, 150));
            isWorkDone = await new Works(room, terminal, worked, delayMs => Reach(Phase.Middle, delayMs)).RunAsync();
            if (!isWorkDone && strikes.Count == 0)
            {
                return new RoundResult(false, "the work failed before any fault");
            }

            Reach(cell.Phase, 0);
        }
        finally
        {
            await Task.WhenAll(strikes);
        }

        if (!isWorkDone && !target.IsTarget && !other.IsTarget)
        {
            return new RoundResult(false, "the work failed without a fault");
        }

        Judgement judgement = await new Observer(room, terminal, worked, isWorkDone).JudgeAsync(watch);
        Journal journal = room.Read();
        string notes = (isWorkDone ? "" : "; the work was not completed") + (faults.HasMissed ? "; a fault found no victim" : "");
        notes += plan.HasSlowLink ? $"; {await room.CountMovesAsync()} moves" : "";
        RoundResult result = new(judgement.Passes && journal.Violation is null, journal.Violation ?? $"{judgement}{notes}")
        {
            IsJudged = true,
            Grants = journal.Grants,
            Excuses = judgement.Excuses,
        };
        if (!result.Passes)
        {
            await Task.WhenAll(room.Members.Select(async machine =>
                room.Say($"{machine.Name}: {(await machine.RunAsync("clusterctl status", TimeSpan.FromSeconds(5)))?.Output}")));
        }

        return result;

        void Reach(Phase phase, int delayMs)
        {
            if (phase == cell.Phase && strikes.Count == 0)
            {
                strikes.Add(StrikeAsync(delayMs, cell.Fault, target, cell.IsPermanent));
                int gapMs = plan.Draw("gap", 0, cell.IsPermanent ? 10_000 : faults.DurationMs(cell.Fault));
                strikes.Add(StrikeAsync(delayMs + gapMs, plan.Second, other, isPermanent: false));
            }
        }

        async Task StrikeAsync(int delayMs, FaultKind kind, Machine machine, bool isPermanent)
        {
            if (kind != FaultKind.None)
            {
                await Task.Delay(delayMs);
                await faults.StrikeAsync(kind, machine, isPermanent);
            }
        }
    }
}
