using System.Text.RegularExpressions;

namespace Cluster.Fencing.Exec;

/// <summary>
/// Reads the SCSI reservations behind <c>fence_scsi</c> and <c>fence_mpath</c>, with the commands that those agents use. Their
/// "off" only means that a key is not registered. That keeps a node out only while the disk is reserved (S9), which the agents
/// check neither in <c>status</c> nor in an <c>off</c> that finds no key.
/// </summary>
internal sealed partial class ReservationCheck(AgentRun run)
{
    // After a reset or a preemption, a disk fails one command for each unit attention that it has to report.
    private const int Tries = 4;

    // All members get their orders at once, so this has to cover only a commit and a slow machine.
    private static readonly TimeSpan TimeForOthers = TimeSpan.FromSeconds(3);

    /// <summary>Empty for other agents, and where the agent finds its disks by itself.</summary>
    private readonly string[] _disks = run.Profile.Traits.ReservationTool is { } tool && run.Metadata.Find(tool) is not null
        ? run.Profile.Settings["devices"]?.Split(',') ?? []
        : [];

    /// <summary>Null if the agent derives it.</summary>
    private string? Key => run.Profile.Settings["key"] ?? (run.Profile.Traits.NodeNameIsPlug ? null : run.PlugsOrDevice()[0]);

    /// <summary>
    /// The agent's <c>on</c> registers and reserves in one go, and the disk then refuses the writes of every member that is
    /// slower. So on a disk without a reservation, each member first only registers, and leaves the others time to do the same.
    /// A failure here is ignored: the agent registers again, and checks the result.
    /// </summary>
    public async Task BeforeOnAsync()
    {
        var deadline = new Deadline(run.Remaining / 4);
        var hasRegistered = false;
        foreach (var disk in _disks)
        {
            if (Key is { } key && await ReadAsync("-r", disk, deadline).ConfigureAwait(false) is { ExitCode: 0 } answer
                && !Holder().IsMatch(answer.Output))
            {
                string[] keeps = run.Profile.Settings.IsYes("aptpl") ? ["-Z"] : [];
                string[] order = run.Profile.Traits.ReservationTool == "mpathpersist_path"
                    ? ["-o", "--register", $"--param-sark={key}"]
                    : ["-n", "-o", "-I", "-S", key, .. keeps];
                _ = await run.CallToolAsync([.. Tool(), .. order, "-d", disk], deadline.Remaining).ConfigureAwait(false);
                hasRegistered = true;
            }
        }

        if (hasRegistered)
        {
            await run.PauseAsync(TimeForOthers < deadline.Remaining ? TimeForOthers : deadline.Remaining).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Why no order should be given; null if it may. Without a reservation the agent would remove the key and then fail, and no
    /// later order could count. Nor could one after the failed order of a node that lacks the disk, such as an arbiter.
    /// </summary>
    public async Task<FenceResult?> BeforeOffAsync()
    {
        var failed = await UnreservedAsync(run.Remaining / 4).ConfigureAwait(false);
        if (failed is null or { Failure: FenceFailure.NotEnforced })
        {
            return failed;
        }

        return await run.StatusAsync().ConfigureAwait(false) is { Succeeded: false } unread ? unread : null;
    }

    /// <summary>Why an order that succeeded, and a status that reads off, are no cut; null if they are one.</summary>
    public async Task<FenceResult?> AfterOffAsync(AgentAnswer order)
    {
        var hasVerified = order.Output.Contains("powered off", StringComparison.OrdinalIgnoreCase);
        if (_disks.Length > 0)
        {
            var failed = await UnreservedAsync(run.Remaining).ConfigureAwait(false);
            return hasVerified && failed?.Failure != FenceFailure.NotEnforced ? null : failed;
        }

        // An unknown agent through which each node unfences itself may work in the same way.
        var isUnchecked = run.Profile.Traits.ReservationTool is not null
            ? !hasVerified
            : run.Profile is { Kind: FenceAgentKind.Fabric, Metadata.On.OnTarget: true } && AnswerReader.SaysAlreadyOff(order);
        return !isUnchecked ? null : FenceResult.Failed(
            FenceFailure.Unproven,
            $"{run.Agent} did not report that it has cut {run.Target} off, and a disk that has lost its reservation reads off "
            + $"too. Make sure that {run.Target} is stopped, then confirm that: clusterctl confirm {run.Target}");
    }

    /// <summary>Completes a probe's status, which reads on as long as any one disk has the key.</summary>
    public async Task<FenceResult> ProbeAsync(FenceResult status)
    {
        if (await UnreservedAsync(run.Remaining).ConfigureAwait(false) is { } failed)
        {
            return failed;
        }

        var key = Key;
        foreach (var disk in status.Power == PowerState.On && key is not null && _disks.Length > 1 ? _disks : [])
        {
            var keys = await ReadAsync("-k", disk, new Deadline(run.Remaining)).ConfigureAwait(false);
            if (keys.ExitCode == 0 && !keys.Output.Split().Contains($"0x{key!.TrimStart('0')}", StringComparer.OrdinalIgnoreCase))
            {
                return status with { HasSupplyOff = true, Detail = $"{disk} lacks the key of {run.Target}." };
            }
        }

        return status;
    }

    [GeneratedRegex(@"\bkey\s*=\s*0x", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Holder();

    // Every type of reservation refuses the writes of a node that is not registered.
    private async Task<FenceResult?> UnreservedAsync(TimeSpan limit)
    {
        var deadline = new Deadline(limit);
        foreach (var disk in _disks)
        {
            var answer = await ReadAsync("-r", disk, deadline).ConfigureAwait(false);
            if (answer.ExitCode != 0)
            {
                return FenceResult.Failed(
                    FenceFailure.Device,
                    $"The reservation of {disk} can't be read: '{string.Join(' ', Command("-r", disk))}' "
                    + $"{AnswerReader.Words(answer, new SecretCleaner([]))}. Check this node's paths to the disk.");
            }

            if (!Holder().IsMatch(answer.Output))
            {
                return FenceResult.Failed(
                    FenceFailure.NotEnforced,
                    $"{disk} has no reservation, so every node can write to it, even a fenced one. Unfencing the members "
                    + "restores it. If the array has restarted, have it keep its reservations (aptpl).");
            }
        }

        return null;
    }

    private async Task<AgentAnswer> ReadAsync(string what, string disk, Deadline deadline)
    {
        var answer = new AgentAnswer(null, "", "");
        for (var tries = 0; tries < Tries && answer.ExitCode != 0 && !deadline.Passed; tries++)
        {
            answer = await run.CallToolAsync(Command(what, disk), deadline.Remaining).ConfigureAwait(false);
        }

        return answer;
    }

    private string[] Command(string what, string disk) =>
        [.. Tool(), "-i", .. run.Profile.Settings.IsYes("readonly") ? ["-y"] : Array.Empty<string>(), what, "-d", disk];

    private string[] Tool()
    {
        var settings = run.Profile.Settings;
        string[] sudo = settings.IsYes("use_sudo") || settings.IsYes("sudo") ? Program("sudo_path") : [];
        return [.. sudo, .. Program(run.Profile.Traits.ReservationTool!)];

        string[] Program(string parameter) =>
            (settings[parameter] ?? run.Metadata.Find(parameter)?.Default ?? parameter[..^"_path".Length])
                .Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }
}
