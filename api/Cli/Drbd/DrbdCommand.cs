using System.CommandLine;
using System.Diagnostics;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using NodeRules = Cluster.Membership.NodeRules;

namespace Cluster.Api.Cli.Drbd;

/// <summary><c>clusterctl drbd</c>: keeps the <see cref="SoleCopy"/> of a DRBD resource true to the kernel's state.</summary>
internal sealed class DrbdCommand(CommonOptions common, CliConsole console)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    // A promotion waits in the kernel meanwhile, where no signal ends it.
    private static readonly TimeSpan s_maxForPromotion = TimeSpan.FromSeconds(15);

    private readonly Argument<string> _resource = new("resource") { Description = "The DRBD resource.", HelpName = "RESOURCE" };
    private readonly Option<bool> _yes = NodeOptions.Yes();
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public Command Build()
    {
        Command discard = Of("discard", "Give up the newer data of a lost node, so that this one can take over.", DiscardAsync);
        discard.Add(_yes);
        discard.Add(_who);
        return new Command("drbd", "Record which node has the current data of a DRBD resource. Run it on one of its nodes.")
        {
            Of("check", "Exit with 0 if this node has the current data, and bring the record up to date.", CheckAsync),
            Of("fence-peer", "Record that the peer's data is outdated. DRBD's handler calls this.", FencePeerAsync),
            discard,
        };
    }

    private Command Of(string name, string description, Func<ApiClient, string, ParseResult, CancellationToken, Task<string>> run)
    {
        var command = new Command(name, description) { _resource };
        command.SetAction(async (result, cancellation) =>
        {
            string resource = result.GetRequiredValue(_resource);
            if (!NodeRules.IsName(resource) || resource is "all" or ['-', ..])
            {
                throw new CliException(ExitCode.Usage, Words.Safe($"'{resource}' names no single DRBD resource, as r0 does."));
            }

            using ApiClient api = common.Connect(result, console);
            console.Out.WriteLine(await run(api, resource, result, cancellation).ConfigureAwait(false));
            return ExitCode.Ok;
        });
        return command;
    }

    private async Task<string> CheckAsync(ApiClient api, string resource, ParseResult result, CancellationToken cancellation)
    {
        api.Deadline = TimeSpan.FromSeconds(5);
        DrbdState? state = null;
        SoleCopy? record = null;
        try
        {
            // In this order: a handler that runs after the look at DRBD writes the mark again.
            record = await SoleCopy.ReadAsync(api, resource, cancellation).ConfigureAwait(false);
            state = await DrbdState.ReadAsync(resource, console, cancellation).ConfigureAwait(false);
            await UpdateAsync(record, resource, state, cancellation).ConfigureAwait(false);

            // "In sync" may be out of date. A marked node that holds the service may be writing, and removes its mark itself.
            if (state.IsWhole && (!state.IsInSync || record.IsHeldByMarked))
            {
                record.RequireNoneElsewhere();
            }
        }
        catch (CliException error)
        {
            // A primary must not give its service up because the daemon restarts. One that was forced must not begin it.
            state ??= await DrbdState.ReadAsync(resource, console, cancellation).ConfigureAwait(false);
            if (!state.IsPrimary || (record is { Elsewhere: not null, IsHere: false } && !state.IsInSync))
            {
                throw;
            }

            console.Error.WriteLine(Words.Safe($"warning: {error.Message}"));
            if (state.IsUpToDate)
            {
                return $"{resource} is primary and UpToDate here, but the cluster's record does not confirm that.";
            }
        }

        // A primary's own check reports wrong settings, which must not move its service.
        if (state is { IsPrimary: false, IsWhole: true })
        {
            await DrbdState.ValidateAsync(resource, console, cancellation).ConfigureAwait(false);
        }

        return state switch
        {
            { IsUpToDate: true, IsPrimary: false, IsInSync: false } when record is { IsCurrent: false } =>
                $"The disk of {resource} is UpToDate here. Without quorum it is not known whether the peer has newer data.",
            { IsUpToDate: true } => $"This node has the current data of {resource}.",
            { IsWhole: true, IsConnected: false } when record is { IsHere: true, IsCurrent: true } =>
                $"Only this node has the current data of {resource}.",
            { Disks: [] } =>
                throw new CliException(ExitCode.Refused, $"{resource} is down here. Run 'drbdadm adjust {resource}'."),
            _ => throw new CliException(
                ExitCode.Refused,
                $"The disk of {resource} is {string.Join(", ", state.Disks.Distinct())} here. See 'drbdadm status {resource}'."),
        };
    }

    private async Task UpdateAsync(SoleCopy record, string resource, DrbdState state, CancellationToken cancellation)
    {
        if (state.IsFrozen)
        {
            // drbdadm gives its handler up after ten minutes, and the kernel does not call it again.
            await Task.Delay(4 * s_pause, cancellation).ConfigureAwait(false);
            if (await DrbdState.ReadAsync(resource, console, cancellation).ConfigureAwait(false) is { IsFrozen: true })
            {
                await record.ClaimAsync(cancellation).ConfigureAwait(false);

                // drbdadm would fail on a mistake in the file of any resource, which may be why the handler was not called.
                foreach (string minor in state.Minors)
                {
                    await DrbdState.RunAsync("drbdsetup", ["resume-io", minor], console, cancellation).ConfigureAwait(false);
                }
            }
        }
        else if (state.IsInSync && record.IsHere)
        {
            await record.ReleaseAsync(cancellation).ConfigureAwait(false);
        }
        else if (state is { IsPrimary: true, IsInSync: true } && record is { IsHeldHere: true, Elsewhere: { } marked })
        {
            await record.DiscardAsync(marked, "drbd", cancellation).ConfigureAwait(false);
        }
        else if (state is { IsPrimary: true, IsUpToDate: true, IsInSync: false } && !record.IsHere)
        {
            // DRBD calls no handler for a peer that has left in order, or has lost its disk.
            await record.ClaimAsync(cancellation).ConfigureAwait(false);
        }
        else if (state.HasDisklessPeer && !record.IsHere)
        {
            await record.ClaimForHolderAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>A primary's writes are frozen meanwhile, so it tries until it has quorum or its peer again.</summary>
    private async Task<string> FencePeerAsync(ApiClient api, string resource, ParseResult result, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            SoleCopy? record = null;
            try
            {
                record = await SoleCopy.ReadAsync(api, resource, cancellation).ConfigureAwait(false);
                await record.ClaimAsync(cancellation).ConfigureAwait(false);
                return $"The cluster has recorded that only this node has the current data of {resource}.";
            }
            catch (CliException)
            {
                DrbdState state = await DrbdState.ReadAsync(resource, console, cancellation).ConfigureAwait(false);

                // A check may have thawed the writes, but only the handler makes DRBD remember that the peer is outdated.
                bool hasTime = state.IsPrimary || Stopwatch.GetElapsedTime(began) < s_maxForPromotion;
                if (state.IsConnected || state.Disks is [] || !(state.IsFrozen || (hasTime && record?.Elsewhere is null)))
                {
                    throw;
                }
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<string> DiscardAsync(ApiClient api, string resource, ParseResult result, CancellationToken cancellation)
    {
        string who = CommonOptions.Who(result, _who, console);
        SoleCopy record = await SoleCopy.ReadAsync(api, resource, cancellation).ConfigureAwait(false);
        if (!record.IsCurrent)
        {
            throw new CliException(
                ExitCode.Refused,
                $"Without quorum it is not known which node has the newest data of {resource}. See 'clusterctl status'.");
        }

        if (record.Elsewhere is not { } marked)
        {
            return $"No other node is recorded as having newer data of {resource}. Nothing was changed.";
        }

        if (record.ServiceOn(marked) is { Name: var service })
        {
            throw new CliException(
                ExitCode.Refused, $"{marked.Name} holds service {service}, and may be writing to {resource}. Stop that first.");
        }

        if (await DrbdState.ReadAsync(resource, console, cancellation).ConfigureAwait(false) is { IsInSync: true })
        {
            throw new CliException(
                ExitCode.Refused,
                "Both disks are UpToDate, so nothing has to be given up. "
                + $"To remove the label, run 'clusterctl drbd check {resource}' on {marked.Name}.");
        }

        string warning = $"All that {marked.Name} has written to {resource} without this node will be lost.";
        await TypedConfirmation.AskAsync(console, marked.Name, warning, result.GetValue(_yes), cancellation)
            .ConfigureAwait(false);
        await record.DiscardAsync(marked, who, cancellation).ConfigureAwait(false);
        return $"The newer data of {marked.Name} is given up. Overwrite its disk before you connect it again.";
    }
}
