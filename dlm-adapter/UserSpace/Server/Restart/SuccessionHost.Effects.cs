using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <content>Carries out the core's effects. Each begins under the gate; what may take long goes on outside it.</content>
internal sealed partial class SuccessionHost
{
    private readonly Dictionary<Registration, TaskCompletionSource<string?>> _releasing = [];
    private readonly HolderCalls _calls;
    private string? _joinRefusal;

    /// <summary>Null once no release of the process is outstanding; else why the daemon has not confirmed it.</summary>
    public Task<string?> WhenSettled(Registration name) => Step(core =>
        _releasing.GetValueOrDefault(name)?.Task ?? Task.FromResult(core.Registrations.ReleaseProblemOf(name)));

    /// <summary>Repeats the releases that have failed. Ends when those under way now are answered.</summary>
    public Task FlushAsync()
    {
        lock (_gate)
        {
            Decide(core => core.Look());
            return Task.WhenAll([.. _releasing.Values.Select(release => release.Task)]);
        }
    }

    // An effect that ends at once makes a step within this one, which leaves its effects to the outer loop.
    private void CarryOutEffects()
    {
        if (_isStepping)
        {
            return;
        }

        _isStepping = true;
        try
        {
            while (_core.Effects.TryDequeue(out SuccessionEffect? effect))
            {
                CarryOut(effect);
            }
        }
        finally
        {
            _isStepping = false;
        }

        _watches.RemoveAll(watch => watch.Condition(_core) && watch.Met.TrySetResult());
        if (_core.IsDone)
        {
            _ = Task.Run(() => _onDone(this));
        }
    }

    private void CarryOut(SuccessionEffect effect)
    {
        switch (effect)
        {
            case SuccessionEffect.Resume resume when _unanswered.Remove(resume.Ticket, out var answered):
                answered.SetResult(resume.Ticket);
                break;
            case SuccessionEffect.Call call:
                _ = CallAsync(call);
                break;
            case var _ when _isClosed:
                break;
            case SuccessionEffect.Wait wait:
                _ = WaitAsync(wait);
                break;
            case SuccessionEffect.Join join:
                _ = Task.Run(() => JoinAsync(join));
                break;
            case SuccessionEffect.ListOrphans:
                (LockSpaceHost member, SpaceReplay? terms) = (_space!.Host, _terms);
                _ = Task.Run(() => ListOrphans(effect, member, terms));
                break;
            case SuccessionEffect.WriteRecord write:
                _ = Task.Run(() => Answer(write, _context.Replay.Files.TrySave(write.Record) ? null : "it can't be written"));
                break;
            case SuccessionEffect.DeleteRecord deletion:
                DeleteRecord(deletion);
                break;
            case SuccessionEffect.DeleteGrants:
                DeleteGrants();
                break;
            case SuccessionEffect.OrphansKept kept:
                ReplayLog.OrphansHandedOver(_context.Logger, kept.Count, Name, kept.Process);
                break;
            case SuccessionEffect.OrphansLost lost:
                ReplayLog.OrphansLost(_context.Logger, lost.Count, Name, lost.Reason);
                break;
        }
    }

    private void Answer(SuccessionEffect effect, string? problem = null) => Decide(core => core.Answered(effect, problem));

    private async Task CallAsync(SuccessionEffect.Call call)
    {
        if (call.Kind == HolderCall.Release)
        {
            _releasing.Add(call.Name, new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        LockSpaceHost? member = _space?.Host;
        CancellationToken ended = member?.Loss.Token ?? CancellationToken.None;
        string? problem = await _calls.SendAsync(call, member?.GroupMembership, ended).ConfigureAwait(false);
        Step(core =>
        {
            if (call.Kind == HolderCall.Release && _releasing.Remove(call.Name, out var settled))
            {
                settled.SetResult(problem);
            }

            core.Answered(call, problem);
        });
    }

    private async Task WaitAsync(SuccessionEffect.Wait wait)
    {
        Task pause = wait.Pause switch
        {
            SuccessionPause.Poll => Task.Delay(200, CancellationToken.None),
            SuccessionPause.Gather => Task.Delay(50, CancellationToken.None),
            SuccessionPause.Retry => Task.Delay(1000, CancellationToken.None),
            _ => RunningTime.DelayAsync(
                _context.Settings.ReplayWindow + _context.Settings.FarewellTimeout, TimeProvider.System, _context.Stopping),
        };
        await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (wait.Pause == SuccessionPause.Poll)
        {
            FindEndedProcesses();
        }

        if (pause.IsCompletedSuccessfully)
        {
            Answer(wait);
        }
    }

    private async Task JoinAsync(SuccessionEffect.Join join)
    {
        using SpaceUse use = await _context.Spaces.UseAsync(Name, _context.Stopping, isReplay: true).ConfigureAwait(false);
        if (use.Refusal is { } refusal && refusal != _joinRefusal)
        {
            _joinRefusal = refusal;
            if (join.IsForOrphans)
            {
                ReplayLog.OrphansWait(_context.Logger, Name, refusal);
            }
            else
            {
                ReplayLog.HoldersWait(_context.Logger, Name, refusal);
            }
        }

        Answer(join);
    }

    private void ListOrphans(SuccessionEffect listing, LockSpaceHost member, SpaceReplay? terms)
    {
        if ((terms is { IsBarred: false } ? member.Replay.GetOrphanGrants() : []) is { } orphans)
        {
            Decide(core => core.OrphansListed(listing, orphans));
        }
    }

    private void DeleteRecord(SuccessionEffect.DeleteRecord deletion)
    {
        if (deletion.MayHaveHolders)
        {
            _context.Rejoins.Add(Name);
        }

        _context.Replay.Files.Delete(SpaceFile.Member, Name);
    }

    private void DeleteGrants()
    {
        _context.NoteRecorded(_record!.Grants.Member);
        _context.Replay.Files.Delete(SpaceFile.Grants, Name);
        _record.Close();
        _record = null;
    }
}
