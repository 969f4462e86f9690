using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Hands each message that the channel takes to the part that it concerns. What builds the directory, moves locks or names
/// masters counts only in its own generation, and is dropped in any other. A user's operation and its answer stay valid across
/// generations while both ends live: a master that survives keeps its locks.
/// </summary>
internal sealed class LockMessageRouter(
    LockSpaceView view,
    ReliableChannel channel,
    ResourceDirectory directory,
    AnswerReceiver answers,
    ResourceMaster master,
    OperationSender sender,
    Canvass canvass,
    PausedTrees paused,
    TreeMover mover,
    DeadlockSearch search,
    LockSpaceRecovery recovery,
    Declarations declarations,
    Heartbeats heartbeats,
    HeldLockCheck check)
{
    /// <summary>Set once, before any input.</summary>
    public Inquirer Inquirer { get; set; } = null!;

    public void Receive(MemberId from, in LockMessage message)
    {
        if (channel.LinkFrom(from, message.Generation) is not { } link)
        {
            return;
        }

        if (channel.TakeAcknowledgement(link, message.Acknowledged))
        {
            sender.LetGo(link);
            recovery.OnAcknowledged(from, message.Acknowledged);
        }

        if (message.Body is null || view.HasDeclared || !channel.TryTake(link, message, out bool isEarly))
        {
            return;
        }

        if (!isEarly)
        {
            Dispatch(from, message.Generation, message.Body);
        }

        channel.CountTaken(link);
    }

    /// <summary>Dispatches the messages that have waited for the start of this generation.</summary>
    public void DispatchEarly()
    {
        foreach (MemberId peer in view.Peers)
        {
            while (channel.TryTakeEarly(peer, out LockMessage message))
            {
                Dispatch(peer, message.Generation, message.Body!);
            }
        }
    }

    private void Dispatch(MemberId from, Generation generation, LockMessageBody body)
    {
        bool current = generation == view.Generation;
        switch (body)
        {
            case LockMessageBody.Completed { Status: LockStatus.Lost } outdated:
                recovery.OnClaimRefused(outdated.Number);
                break;
            case LockMessageBody.Completed completed:
                OnCompleted(from, generation, completed);
                break;
            case LockMessageBody.Blocking blocking:
                answers.OnBlocking(blocking.Number, blocking.BlockedMode);
                break;
            case LockMessageBody.Survey or LockMessageBody.Surveyed:
            case LockMessageBody.AskWriter or LockMessageBody.WriterAnswered:
                Inquirer.Receive(from, body);
                break;
            case LockMessageBody.AskUse or LockMessageBody.UseAnswered:
                view.Effects.Tries.Arrived.Enqueue((from, body));
                break;
            case LockMessageBody.NotMaster refused:
                if (answers.OnNotMaster(from, refused))
                {
                    sender.AskAgain([refused.Number]);
                }

                break;
            case LockMessageBody.CheckLocks asked when current:
                check.OnCheck(from, asked.Numbers);
                break;
            case LockMessageBody.LocksMissing missing when current:
                check.OnMissing(missing.Numbers);
                break;
            case LockMessageBody.MasterIs found when current:
                sender.OnMasterIs(found.Resource, found.Master, found.TokenFloor);
                break;
            case LockMessageBody.MasterIs late when late.Master == view.Self:
                recovery.OnLateAnswer(from, late.Resource);
                break;
            case LockMessageBody.Forget forget: // Of any generation, because the entry may have been kept.
                directory.ServeForget(from, forget.Resource, current ? forget.TokenFloor : 0);
                break;
            case LockMessageBody.AskName asked when current:
                canvass.Answer(from, asked.Resource);
                break;
            case LockMessageBody.NameAnswered answer when current:
                sender.OnNameAnswered(from, answer);
                break;
            case LockMessageBody.Mastered mastered when current:
                recovery.OnMastered(from, mastered.Resources);
                break;
            case LockMessageBody.Holding holding when current:
                recovery.OnHolding(from, holding.AsSpan());
                break;
            case LockMessageBody.TestimonyPart { IsOwnDeclaration: true } declared:
                declarations.Receive(from, declared);
                break;
            case LockMessageBody.TestimonyPart part when current:
                recovery.OnTestimony(from, part);
                break;
            case LockMessageBody.PhaseDone done when current:
                recovery.OnPhaseDone(from, done);
                break;
            case LockMessageBody.PhasePassed passed when current:
                recovery.OnPhasePassed(from, passed);
                break;
            case LockMessageBody.Request or LockMessageBody.Convert or LockMessageBody.Cancel or LockMessageBody.Unlock:
                master.ServeOrDefer(from, body);
                break;
            case LockMessageBody.Probe or LockMessageBody.Confirm when current:
                search.Receive(body);
                break;
            case LockMessageBody.Lookup or LockMessageBody.Paused or LockMessageBody.TakeOver when current:
                master.ServeOrDefer(from, body);
                break;
            case LockMessageBody.Pause pause when current:
                paused.OnPause(from, pause);
                break;
            case LockMessageBody.TreeBlock block when current:
                mover.OnTreeBlock(block);
                break;
            case LockMessageBody.TreeEnd end when current:
                mover.OnTreeEnd(from, end);
                break;
            case LockMessageBody.Moved moved when current:
                mover.OnMoved(from, moved.Resource);
                break;
            case LockMessageBody.Unsettled unsettled when current:
                recovery.OnUnsettled(unsettled.Resources);
                break;
            case LockMessageBody.Introduction introduction:
                heartbeats.Receive(from, introduction.Alarm);
                recovery.OnIntroduction(from, introduction);
                break;
            default:
                break; // of a generation that is over
        }
    }

    private void OnCompleted(MemberId from, Generation generation, LockMessageBody.Completed completed)
    {
        var id = new LockId(view.Self, completed.Number);
        var completion = new LockCompletion(
            id, completed.Operation, completed.Status, completed.Mode, completed.Token, completed.Demoted)
        {
            ValueSequence = completed.ValueSequence,
            ValueNotValid = completed.ValueNotValid,
        };
        Generation recovered = completed.IsEarly ? new Generation(generation.Value - 1) : generation;
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.HideEarlyGrants))
        {
            recovered = generation;
        }

        if (!answers.TryComplete(
            from, recovered, completion, completed.Value, completed.Deadlock, completed.Range, completed.Obstacles))
        {
            channel.Send(from, new LockMessageBody.Unlock(completed.Number));
        }
    }
}
