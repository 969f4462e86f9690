using System.CommandLine;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl fence NODE --reason TEXT</c>.</summary>
internal sealed class FenceCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _node = new("node") { Description = "The node's name.", HelpName = "NODE" };

    private readonly Option<string?> _reason = new("--reason", "-r") { Description = "The reason, recorded in the ledger. Required, except with --plan or --drill.", HelpName = "TEXT" };

    private readonly Option<bool> _plan = new("--plan") { Description = "Change nothing; show the exact fencing plan. Exits with 1 if nothing could be tried." };

    private readonly Option<string> _kind = new("--kind")
    {
        Description = "reboot: power off, verify, power on. off: leave the node powered off.",
        DefaultValueFactory = _ => "reboot",
    };

    private readonly Option<string?> _key = new("--idempotency-key")
    {
        Description = "Identifies this request: the same key never fences twice. Default: a new key.",
        HelpName = "KEY",
    };

    private readonly Option<ulong?> _tolerate = new("--tolerate-since")
    {
        Description = "Count an earlier fence of this incarnation only if it ended at or after log index INDEX.",
        HelpName = "INDEX",
    };

    private readonly Option<bool> _force = new("--force")
    {
        Description = "Take a running node out of the cluster even if no fence device is ready for it.",
    };

    private readonly Option<string?> _who = CommonOptions.WhoOption();

    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };

    private readonly Option<bool> _wait = new("--wait", "-w") { Description = "Wait for the operation to finish. Exits with 1 unless the node is fenced." };

    private readonly DurationOption _timeout = NodeOptions.Timeout();

    private readonly FenceDrillCommand _drill = new(console);

    public Command Build()
    {
        _kind.AcceptOnlyFromAmong("off", "reboot");
        var dryRun = new DryRunOption();

        // It may stand on both sides of a subcommand; the last one counts.
        _who.AllowMultipleArgumentsPerToken = true;
        var command = new Command("fence", "Fence a node: power it off through its fence devices, and verify that it is off.")
        {
            _node,
            _reason,
            _plan,
            _drill.Drill,
            _drill.Level,
            _drill.DrainTimeout,
            _drill.BootTimeout,
            _kind,
            _key,
            _tolerate,
            _force,
            _who,
            _yes,
            dryRun,
            _wait,
            _timeout,
            new FenceOverrideCommand(common, console).Build(_who, _yes, dryRun),
            new FenceCancelCommand(common, console).Build(_who, _yes, dryRun, _timeout),
            new FenceHistoryCommand(common, console).Build(),
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string node = result.GetRequiredValue(_node);
        bool isDrill = _drill.IsAsked(result, _plan, _kind, _tolerate, _force, _timeout);
        using ApiClient api = common.Connect(result, console);
        if (result.GetValue(_plan))
        {
            return await PlanAsync(api, node, result, cancellation).ConfigureAwait(false);
        }

        if (!isDrill && string.IsNullOrWhiteSpace(result.GetValue(_reason)))
        {
            throw new CliException(ExitCode.Usage, "Option '--reason' is required. Give the reason for fencing the node: it is recorded in the ledger.");
        }

        // The life that the person means: should the cluster reboot the node while the question stands, the new one is not switched off.
        string path = $"/v1/nodes/{Uri.EscapeDataString(node)}";
        (NodeDocument seen, _) = await api.GetAsync(path, ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
        string warning = isDrill ? $"{node} will be drained, then rebooted by force." : $"{node} will be powered off by force.";
        await TypedConfirmation.AskAsync(console, node, warning, TypedConfirmation.IsWaived(result, _yes), cancellation).ConfigureAwait(false);
        string key = result.GetValue(_key) ?? Guid.NewGuid().ToString();
        if (isDrill)
        {
            FenceDrillRequest drill = _drill.Request(result) with
            {
                Reason = result.GetValue(_reason),
                Who = CommonOptions.WhoIfNamed(result, _who, console),
                Incarnation = seen.Incarnation,
            };
            return await _drill.RunAsync(api, path, drill, key, result.GetValue(common.Json), cancellation).ConfigureAwait(false);
        }

        var body = new FenceRequest
        {
            Reason = result.GetValue(_reason),
            Who = CommonOptions.WhoIfNamed(result, _who, console),
            Kind = result.GetValue(_kind) == "off" ? FenceKind.Off : FenceKind.Reboot,
            TolerateSince = result.GetValue(_tolerate),
            Force = result.GetValue(_force) ? true : null,
            Incarnation = seen.Incarnation,
        };
        (FenceOperationDocument operation, string text) = await api.PostAsync(
            $"{path}/fence",
            body,
            ApiJson.Default.FenceRequest,
            ApiJson.Default.FenceOperationDocument,
            key,
            cancellation).ConfigureAwait(false);
        bool json = result.GetValue(common.Json);
        if (!result.GetValue(_wait) && operation.Phase != FenceOperationPhase.Closed)
        {
            console.Out.WriteLine(json
                ? text
                : $"Fence operation {operation.Id} for {operation.Node} is open: {operation.Url}. 'clusterctl status' shows its progress.");
            return ExitCode.Ok;
        }

        (operation, text) = await new OperationWait(api, console.Error) { IsEnoughAtTimeout = IsFenced }
            .EndAsync(operation, text, _timeout.Read(result), cancellation).ConfigureAwait(false);
        console.Out.WriteLine(json ? text : $"{operation.Node}: {operation.Result ?? "fenced, and not powered on yet"} (evidence: {Words.Of(operation.Evidence)})");

        // While a reboot is asked for, a node can join only from a new boot, as after its watchdog has reset it.
        bool hasRebooted = operation is { Result: "superseded", Kind: FenceKind.Reboot }
            && (await api.GetAsync(path, ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false)).Item1.Incarnation > operation.Incarnation;
        return IsFenced(operation) || hasRebooted || !result.GetValue(_wait) ? ExitCode.Ok : ExitCode.Refused;
    }

    private static bool IsFenced(FenceOperationDocument operation) =>
        operation is { Phase: FenceOperationPhase.SwitchingOn } or { Result: "fenced" or "powered-on" or "on-failed" or "confirmed" };

    private async Task<int> PlanAsync(ApiClient api, string node, ParseResult result, CancellationToken cancellation)
    {
        (FencePlanDocument plan, string text) = await api.GetAsync(
            $"/v1/nodes/{Uri.EscapeDataString(node)}/fence-plan?kind={result.GetValue(_kind)}", ApiJson.Default.FencePlanDocument, cancellation).ConfigureAwait(false);
        common.Show(result, console, text, () => PlanScreen.Write(console.Rich(), plan));
        return plan.Possible ? ExitCode.Ok : ExitCode.Refused;
    }
}
