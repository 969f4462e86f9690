using System.Reflection;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>
/// What a core accepts from a user, its peers can decode. A message that they refuse is sent again without end, and blocks the
/// link. The driver passes each message through the codec.
/// </summary>
public sealed class UserInputCodecTests
{
    private readonly LockSpaceDriver _space = new(MasteringPolicy.LowestSlot, 1, 2, 3);
    private readonly List<LockId> _locks = [];

    [Tier(Tier.Default)]
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Any_call_is_refused_or_survives_the_wire_and_a_recovery(int seed)
    {
        Random random = new(seed);
        for (int replayed = 0; replayed < 30; replayed++)
        {
            if (Request(random, member: 2) is { } id)
            {
                RestoredLock held = new(new MemberId(9), new FencingToken(Number(random)));
                _space.Do(2, core => core.Restore(id, held));
            }
        }

        _space.StartAll(1);
        _space.DeliverAll();
        Play(random);
        _space.Kill(1);
        _space.StopAll(1, 1);
        _space.StartAll(2);
        Play(random);

        Assert.All(_space.Members, member => Assert.Equal(LockSpaceState.Granting, _space[member].State));
        Assert.Superset(
            new HashSet<string> { "Request", "Convert", "Unlock", "Completed", "Holding", "Survey", "Surveyed" },
            _space.Sent.Select(sent => sent.Body.GetType().Name).ToHashSet());
    }

    [Fact]
    public void A_lock_that_has_used_up_its_operation_numbers_is_not_converted()
    {
        LockId held = _space.Started().Request(2, "r", LockMode.PR);
        _space.DeliverAll();
        FieldInfo responder = typeof(LockSpaceCore).GetField("_responder", BindingFlags.NonPublic | BindingFlags.Instance)!;
        ((InquiryResponder)responder.GetValue(_space[2])!).Find(held.Number)!.Operation = uint.MaxValue;

        Assert.Throws<ArgumentException>(() => _space.Convert(held, LockMode.EX));
        Assert.Equal(LockCallResult.Accepted, _space.Unlock(held));
    }

    private static ulong Number(Random random) => random.Next(4) == 0 ? ulong.MaxValue : (ulong)random.Next(50);

    private static LockMode Mode(Random random) => (LockMode)random.Next(7);

    private static LockFlags Flags(Random random) =>
        (LockFlags)(random.Next(2) == 0 ? 0 : random.Next(1 << 16) & random.Next() & random.Next());

    private static ValueContents Value(Random random) => ValueContents.Copy(new byte[random.GetItems<int>([0, 32, 300], 1)[0]]);

    private static WaitTerms Terms(Random random) =>
        new(random.Next(2) == 0 ? null : new string('語', random.GetItems<int>([0, 1, 128, 129], 1)[0]), -random.Next())
        {
            Range = random.Next(2) == 0 ? null : new RangeTerms(new LockRange(Number(random), Number(random)))
            {
                Grows = random.Next(4) == 0,
                Family = Number(random) % 3,
                Process = -random.Next(2),
                Tests = random.Next(2) == 0 ? null : Mode(random),
                Conflict = random.Next(2) == 0
                    ? null
                    : new LockConflict(Mode(random), new LockRange(Number(random), Number(random)), default, default, 0),
            },
        };

    private void Play(Random random)
    {
        for (int step = 0; step < 600; step++)
        {
            Request(random, (ulong)random.Next(2, 4));
            _space.DeliverAll();
            Change(random, _locks[random.Next(_locks.Count)]);
            _space.Tick(TimeSpan.FromMilliseconds(step % 100 == 0 ? 1000 : 0));
            _space.DeliverAll();
        }
    }

    private LockId? Request(Random random, ulong member)
    {
        ResourceName name = ResourceName.Create($"é{random.Next(100)}");
        LockId parent = _locks.Count > 0 && random.Next(8) == 0 ? _locks[random.Next(_locks.Count)] : default;
        try
        {
            (LockMode mode, LockFlags flags, WaitTerms terms) = (Mode(random), Flags(random), Terms(random));
            _space.Do(member, core => _locks.Add(core.Request(name, mode, flags, _space.Now, terms, parent)));
            return _locks[^1];
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private void Change(Random random, LockId id)
    {
        MonotonicTime soon = _space.Now + TimeSpan.FromMilliseconds(1);
        switch (random.Next(5))
        {
            case 0:
                _space.Unlock(id, Flags(random) | LockFlags.ForceUnlock, Value(random));
                break;
            case 1:
                _space.Cancel(id);
                break;
            case 2:
                _space.Do(id.Owner.Value, core => core.Inquire(id, (InquiryTopic)random.Next(3), 1, soon, _space.Now));
                break;
            default:
                _space.Convert(id, Mode(random), Flags(random), Value(random));
                break;
        }
    }
}
