using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Fencing;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>
/// <c>clusterctl demo check-agent</c>: switches one target off and on, and compares all that the agent says with a witness that
/// knows the truth without it.
/// </summary>
/// <param name="factory">The agent's plug-in.</param>
/// <param name="device">With one target.</param>
/// <param name="witness">A shell command that succeeds while the target runs, or has access.</param>
/// <param name="deadline">For each action.</param>
/// <param name="output">Takes a line for each step.</param>
/// <param name="cancellation">Gives up.</param>
internal sealed class AgentTrial(
    IFenceAgentFactory factory,
    FenceDevice device,
    string witness,
    TimeSpan deadline,
    TextWriter output,
    CancellationToken cancellation)
{
    /// <summary>After that, the daemon kills a plug-in's process.</summary>
    private static readonly TimeSpan s_overrun = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan s_brief = TimeSpan.FromSeconds(2);

    private readonly Secrets _secrets = new();

    /// <summary>Whether an order to switch off was given, and the target has not been seen running since.</summary>
    public bool MayBeOff { get; private set; }

    /// <param name="unreachable">The same device at an address where nothing answers; null to leave that out.</param>
    /// <exception cref="BrokenDutyException">The agent has broken its contract.</exception>
    public async Task RunAsync(FenceDevice? unreachable)
    {
        if (!await RunsAsync().ConfigureAwait(false))
        {
            throw new CliException(ExitCode.Refused, "The witness fails. Start the target, or correct --witness.");
        }

        IFenceAgent agent = factory.Create(device, _secrets);
        await using (agent.ConfigureAwait(false))
        {
            await ExpectAsync(agent, PowerState.On).ConfigureAwait(false);
            await AskAsync(agent, FenceAction.Monitor, deadline).ConfigureAwait(false);
            Require(await RunsAsync().ConfigureAwait(false), "status", "a reading has stopped the target");
            output.WriteLine("passed: a running target reads as on");

            FenceResult off = await SwitchOffAsync(agent, deadline).ConfigureAwait(false);
            Require(off.Succeeded, "off", $"the order failed: {off.Detail}");
            await ExpectAsync(agent, PowerState.Off).ConfigureAwait(false);
            output.WriteLine("passed: off is read back");

            await SwitchOnAsync(agent).ConfigureAwait(false);
            output.WriteLine("passed: on");

            if (!_secrets.Shown.IsEmpty)
            {
                Secrets wrong = new() { AreWrong = true, Shown = _secrets.Shown };
                await TryBrokenAsync(device, wrong, agent).ConfigureAwait(false);
                output.WriteLine("passed: a wrong secret");
            }

            if (unreachable is not null)
            {
                await TryBrokenAsync(unreachable, _secrets, agent).ConfigureAwait(false);
                output.WriteLine("passed: an unreachable device");
            }
        }
    }

    private static void Require(bool isKept, string duty, string what)
    {
        if (!isKept)
        {
            throw new BrokenDutyException(duty, what.TrimEnd('.'));
        }
    }

    /// <summary>It may fail in any way that is a result, comes in time and is no lie.</summary>
    private async Task TryBrokenAsync(FenceDevice broken, Secrets secrets, IFenceAgent good)
    {
        IFenceAgent agent = factory.Create(broken, secrets);
        await using (agent.ConfigureAwait(false))
        {
            FenceResult status = await AskAsync(agent, FenceAction.Status, s_brief).ConfigureAwait(false);
            Require(status.Power != PowerState.Off, "evidence", "a device that can't be asked reads as off");
            await SwitchOffAsync(agent, s_brief).ConfigureAwait(false);

            using CancellationTokenSource soon = new(TimeSpan.FromMilliseconds(200));
            Task cancelled = Task.Run(() => agent.ExecuteAsync(Request(FenceAction.Status, deadline), soon.Token), cancellation);
            Task first = await Task.WhenAny(cancelled, Task.Delay(s_overrun, cancellation)).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            Require(first == cancelled, "deadline", "a reading went on after it was cancelled");
        }

        MayBeOff = !await RunsAsync().ConfigureAwait(false);
        if (MayBeOff)
        {
            await SwitchOnAsync(good).ConfigureAwait(false);
        }
    }

    private async Task<FenceResult> SwitchOffAsync(IFenceAgent agent, TimeSpan limit)
    {
        MayBeOff = true;
        FenceResult off = await AskAsync(agent, FenceAction.Off, limit).ConfigureAwait(false);
        if (off.Succeeded)
        {
            Require(off.Evidence != FenceEvidence.None, "evidence", "off succeeded without evidence");
            Require(!await RunsAsync().ConfigureAwait(false), "evidence", "off succeeded while the target still ran");
        }

        return off;
    }

    private async Task SwitchOnAsync(IFenceAgent agent)
    {
        FenceResult on = await AskAsync(agent, FenceAction.On, deadline).ConfigureAwait(false);
        Require(on.Succeeded, "on", $"the order failed: {on.Detail}");
        for (long began = Stopwatch.GetTimestamp(); !await RunsAsync().ConfigureAwait(false);)
        {
            Require(Stopwatch.GetElapsedTime(began) < deadline, "on", $"the target does not run after {deadline.TotalSeconds} s");
            await Task.Delay(500, cancellation).ConfigureAwait(false);
        }

        MayBeOff = false;
        await ExpectAsync(agent, PowerState.On).ConfigureAwait(false);
    }

    private async Task ExpectAsync(IFenceAgent agent, PowerState truth)
    {
        FenceResult status = await AskAsync(agent, FenceAction.Status, deadline).ConfigureAwait(false);
        string target = truth == PowerState.On ? "running" : "stopped";
        Require(status.Succeeded && status.Power == truth, "status", $"a {target} target is misread: {status.Detail}");
    }

    private async Task<FenceResult> AskAsync(IFenceAgent agent, FenceAction action, TimeSpan limit)
    {
        string name = action.ToString().ToLowerInvariant();
        Task<FenceResult> call = Task.Run(() => agent.ExecuteAsync(Request(action, limit), cancellation), cancellation);
        Task first = await Task.WhenAny(call, Task.Delay(limit + (0.9 * s_overrun), cancellation)).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        Require(first == call, "deadline", $"{name} outlasted its deadline of {limit.TotalSeconds} s");
        Require(call.IsCompletedSuccessfully, "results", $"{name} threw {call.Exception?.InnerException?.GetType().Name}");
        FenceResult result = await call.ConfigureAwait(false);
        Require(
            !_secrets.Shown.Any(secret => secret.Length >= 4 && result.Detail.Contains(secret, StringComparison.Ordinal)),
            "secrets",
            $"the result of {name} shows a secret");
        Require(result.Failure != FenceFailure.PlugInFault, "results", $"{name} broke down: {result.Detail}");
        return result;
    }

    private FenceRequest Request(FenceAction action, TimeSpan limit) =>
        new(device.Targets[0], action, limit) { Plugs = device.PlugsOf(device.Targets[0]) };

    private async Task<bool> RunsAsync() =>
        (await ProcessRunner.RunAsync("/bin/sh", ["-c", witness], deadline).ConfigureAwait(false)).ExitCode == 0;

    /// <summary>Remembers what the agent was given, and can give it something else.</summary>
    private sealed class Secrets : ISecretSource
    {
        private readonly SecretSource _true = new(Environment.CurrentDirectory);

        public bool AreWrong { get; init; }

        public ConcurrentBag<string> Shown { get; init; } = [];

        public string Resolve(string reference)
        {
            string secret = AreWrong ? "not-the-secret" : _true.Resolve(reference);
            Shown.Add(secret);
            return secret;
        }
    }
}
