using Cluster.Membership;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>The messages that describe members: introductions with their alarms, and a coordinator's summary.</summary>
internal static class MemberCodec
{
    public static Proto.Introduction Write(LockMessageBody.Introduction introduction) => new()
    {
        Weight = (uint)introduction.Weight,
        Abilities = (long)introduction.Abilities,
        IsBusy = introduction.IsBusy,
        MaxMeshMembers = introduction.MaxMeshMembers == MeshLimit.Unlimited ? 0 : (uint)introduction.MaxMeshMembers,
        Alarm = introduction.Alarm is not { } alarm ? null : new()
        {
            Silent = { alarm.Silent.Select(member => member.Value) },
            ToTest = { alarm.ToTest.Select(member => member.Value) },
        },
    };

    public static LockMessageBody.Introduction Read(Proto.Introduction wire) =>
        new(wire.Weight <= LockSpaceOptions.MaxWeight ? (int)wire.Weight : throw BodyReader.Bad("weight", wire.Weight))
        {
            Abilities = (Abilities)wire.Abilities,
            IsBusy = wire.IsBusy,
            MaxMeshMembers = wire.MaxMeshMembers is 0 or > int.MaxValue ? MeshLimit.Unlimited : (int)wire.MaxMeshMembers,
            Alarm = wire.Alarm is { } alarm ? new([.. alarm.Silent.Select(Member)], [.. alarm.ToTest.Select(Member)]) : null,
        };

    public static Proto.PhasePassed Write(LockMessageBody.PhasePassed passed) => new()
    {
        Phase = (uint)passed.Phase - 1,
        Common = Write(MemberId.None, passed.Common),
        Exceptions = { passed.Exceptions.Select(each => Write(each.Member, each.History)) },
    };

    public static LockMessageBody.PhasePassed Read(Proto.PhasePassed wire) => new(
        BodyReader.Phase(wire.Phase),
        Read(wire.Common ?? throw BodyReader.Bad("number of common histories", 0)),
        [.. wire.Exceptions.Select(each => (Member(each.Member), Read(each)))]);

    private static Proto.MasterHistory Write(MemberId member, MasterHistory history) => new()
    {
        Member = member.Value,
        LastCompleted = history.LastCompleted.Value,
        MasteringSince = history.MasteringSince.Value,
    };

    private static MasterHistory Read(Proto.MasterHistory wire) => new(new(wire.LastCompleted), new(wire.MasteringSince));

    private static MemberId Member(ulong value) => new(BodyReader.Positive(value, "member"));
}
