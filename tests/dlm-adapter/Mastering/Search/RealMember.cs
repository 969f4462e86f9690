using Cluster.Consensus;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// A real core and its users. Its clock stands still unless an input says that time passes. The search's links lose nothing and
/// keep order, so this acknowledges each message at once and numbers those that arrive: the channel then has no state of its own.
/// </summary>
internal sealed class RealMember
{
    /// <summary>The members are numbered from 1, and this one takes the place of the one that ends.</summary>
    public const int Successor = 4;

    private static readonly TimeSpan IdleTime = TimeSpan.FromHours(1);

    private readonly ResourceName _resource;
    private MonotonicTime _now = new(1_000_000_000);

    public RealMember(int number, ResourceName resource, Func<LockSpaceOptions, LockSpaceOptions> adjust)
    {
        _resource = resource;
        Core = new LockSpaceCore(adjust(new LockSpaceOptions
        {
            Self = IdOf(number),
            IdleResource = IdleTime,
            DeadlockInterval = WaitTerms.Never,
            CheckHeldLocksEvery = 1000 * IdleTime,
            NotifiesHolders = false,
            LocksAtHand = 0,

            // Only the search begins moves.
            Moving = new MovingOptions { LeastRate = double.MaxValue },
        }));
        Core.SetLease(MonotonicTime.DistantFuture, _now);
    }

    public LockSpaceCore Core { get; }

    /// <summary>What the users know of their locks, by number.</summary>
    public SortedDictionary<int, UserView> Locks { get; } = [];

    public static MemberId IdOf(int number) => new((ulong)number);

    /// <summary>Gives the core one input, and takes its effects.</summary>
    /// <param name="input">Any but a restart.</param>
    /// <param name="arrived">With <see cref="InputKind.Receive"/>, the message.</param>
    public (List<SearchMessage> Sent, List<LockCompletion> Grants) Take(MemberInput input, SearchMessage? arrived)
    {
        Give(input, arrived);
        List<SearchMessage> sent = [];
        foreach ((MemberId to, LockMessage message) in Core.Effects.Messages)
        {
            // A further introduction is a heartbeat, which changes nothing.
            if (message.Body is not null && (message.Body is not LockMessageBody.Introduction || input.Kind == InputKind.Start))
            {
                sent.Add(new SearchMessage((int)Core.Self.Value, (int)to.Value, message.Generation, message.Body));
            }

            Core.Parts.Channel.LinkTo(to)?.Acknowledge(message.Sequence);
        }

        Core.Effects.Completions.ForEach(Complete);
        List<LockCompletion> grants = Core.Effects.Completions.FindAll(each => each.Status == LockStatus.Granted);
        Core.Effects.Clear();
        return (sent, grants);
    }

    private static GroupMember MemberOf(int number) =>
        new(IdOf(number), number, new NodeId((uint)number), $"n{number}", new Incarnation(1), "");

    private void Give(MemberInput input, SearchMessage? arrived)
    {
        (InputKind kind, int argument) = input;
        LockId id = new(Core.Self, (ulong)argument);
        switch (kind)
        {
            case InputKind.Receive:
                ulong sequence = Core.Parts.Channel.LinkTo(IdOf(arrived!.From))!.LastTaken + 1;
                Core.Receive(IdOf(arrived.From), new LockMessage(arrived.Generation, sequence, 0, arrived.Body), _now);
                break;
            case InputKind.Start:
                int absent = argument == 0 ? Successor : argument;
                GroupMember[] members = [.. Enumerable.Range(1, Successor).Where(each => each != absent).Select(MemberOf)];
                Core.Start(new Generation(argument == 0 ? 1UL : 2), members, argument == 0 ? [] : [MemberOf(argument)], _now);
                break;
            case InputKind.Request:
                id = Core.Request(_resource, (LockMode)argument, LockFlags.None, _now);
                Locks.Add((int)id.Number, new UserView(Held: null, IsAsking: true));
                break;
            case InputKind.Convert:
                Locks[argument] = Locks[argument] with { IsAsking = true };
                Expect(Core.Convert(id, LockMode.EX, LockFlags.None, _now));
                break;
            case InputKind.Cancel:
                Expect(Core.Cancel(id, _now));
                break;
            case InputKind.Release:
                Locks.Remove(argument);
                Expect(Core.Unlock(id, _now));
                break;
            case InputKind.Move:
                Core.Parts.Mover.BeginMove(_resource, IdOf(argument));
                break;
            default:
                _now += kind switch
                {
                    InputKind.GiveUp => Core.Parts.View.Options.Moving.Patience,
                    InputKind.Timeout => IdleTime,
                    _ => TimeSpan.Zero,
                };
                Core.Tick(_now);
                break;
        }
    }

    private void Complete(LockCompletion completion)
    {
        int number = (int)completion.Id.Number;
        if (!Locks.TryGetValue(number, out UserView known) || !known.IsAsking || completion.Status == LockStatus.Lost)
        {
            throw new Violation($"answer: no user waits for {completion}");
        }

        if (completion.Status == LockStatus.Granted || known.Held is not null)
        {
            Locks[number] = new UserView(completion.Mode, IsAsking: false);
        }
        else
        {
            Locks.Remove(number);
        }
    }

    private static void Expect(LockCallResult result)
    {
        if (result != LockCallResult.Accepted)
        {
            throw new Violation($"call: the core has answered {result}");
        }
    }

    internal readonly record struct UserView(LockMode? Held, bool IsAsking);
}
