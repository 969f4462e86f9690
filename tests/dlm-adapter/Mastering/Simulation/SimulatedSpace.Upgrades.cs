using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>Lockds of release 0.6.0 and of this one come and go in one lock space, and loads change all the time.</content>
internal sealed partial class SimulatedSpace
{
    private static readonly LoadOptions RestlessLoad = new()
    {
        BusyAfter = TimeSpan.Zero,
        IdleAfter = TimeSpan.FromMilliseconds(10),
        MaxIdleAfter = TimeSpan.FromMilliseconds(100),
    };

    private readonly HashSet<MemberId> _old = [];
    private (Generation Generation, MasteringPolicy Policy)? _newestRecovered;

    /// <summary>The members have tiny mesh limits that differ, so most generations are large and some are not.</summary>
    public bool IsLarge { get; init; }

    public bool MixesReleases { get; init; }

    /// <summary>Every third member recovers as release 0.8.0 does.</summary>
    public bool MixesContinuity { get; init; }

    /// <summary>
    /// Every third member is one of release 0.9.0: it moves trees beside any member, does not name the copy of a request that it
    /// refuses, and answers no check of held locks.
    /// </summary>
    public bool MixesRoutes { get; init; }

    public MoveMutations MoveMutations { get; init; }

    /// <summary>Grants that users got while their member recovered.</summary>
    public int EarlyGrants { get; private set; }

    /// <summary>Recovered generations that master by use, after one that did not.</summary>
    public int Upgrades { get; private set; }

    /// <summary>The reverse.</summary>
    public int Fallbacks { get; private set; }

    private bool IsOld(SimulatedMember member) => _old.Contains(member.Id);

    private LockSpaceOptions WithRelease(LockSpaceOptions options)
    {
        options = options with { SliceSize = SliceSize, MoveMutations = MoveMutations };
        options = IsLarge ? options with { MaxMeshMembers = _random.Chance(0.1) ? 3 : 1 } : options;
        if ((MixesContinuity || MixesRoutes) && options.Self.Value % 3 == 0)
        {
            Abilities lacking = Abilities.ExactRoutes | (MixesContinuity ? Abilities.Continuity : Abilities.None);
            return options with { Abilities = Abilities.All & ~lacking, MoveMutations = MoveMutations.MoveBesideReleased };
        }

        if (!MixesReleases)
        {
            return options;
        }

        if (_random.Chance(0.35))
        {
            _old.Add(options.Self);
            return options with { Policy = MasteringPolicy.LowestSlot, Abilities = Abilities.None };
        }

        return options with { Policy = MasteringPolicy.DirectoryIfAllCan, Moving = options.Moving with { Load = RestlessLoad } };
    }

    private void ChangeReleasesAndLoads()
    {
        if (!MixesReleases || Any(_members) is not { Runs: true } member)
        {
            return;
        }

        switch (_random.Below(1000))
        {
            case < 15 when IsOld(member) && _members.Exists(other => other != member && other is { Runs: true, IsCutOff: false }):
                (member.IsCutOff, member.Runs) = (true, false); // stopped for its upgrade
                break;
            case 15 or 16:
                Join();
                break;
            case >= 950:
                member.Core.SetLoad(_random.Chance(0.7) ? 100 : 0, _now);
                CarryOut(member);
                break;
            default:
                break;
        }
    }

    // Beside a member of release 0.6.0 the others must behave as it does; without one they must master by use.
    private void CheckAgreement(SimulatedMember member)
    {
        if (!MixesReleases)
        {
            return;
        }

        foreach (OutgoingMessage sent in member.Core.Effects.Messages)
        {
            if (_old.Contains(sent.To) && sent.Message.Body is LockMessageBody.Lookup or LockMessageBody.Mastered
                or LockMessageBody.Forget or LockMessageBody.Pause or LockMessageBody.TakeOver or LockMessageBody.Unsettled)
            {
                throw new Violation($"agreement: {member.Id} sent {sent.Message.Body} to {sent.To}, which has no directory");
            }
        }

        foreach (Generation recovered in member.Core.Effects.Recovered)
        {
            bool hasOld = member.Core.Members.Any(each => _old.Contains(each.Id));
            MasteringPolicy due = hasOld ? MasteringPolicy.LowestSlot : MasteringPolicy.Directory;
            if (member.Core.Policy != due || member.Core.AllHave(Abilities.All) == hasOld)
            {
                throw new Violation($"agreement: {member.Id} recovered {recovered} with {member.Core.Policy}, not {due}");
            }

            if (_newestRecovered is not { } before || recovered > before.Generation)
            {
                Upgrades += _newestRecovered?.Policy == MasteringPolicy.LowestSlot && !hasOld ? 1 : 0;
                Fallbacks += _newestRecovered?.Policy == MasteringPolicy.Directory && hasOld ? 1 : 0;
                _newestRecovered = (recovered, due);
            }
        }
    }
}
