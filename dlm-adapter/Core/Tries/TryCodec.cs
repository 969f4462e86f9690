using Cluster.Membership;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>What members exchange about a failed try, to and from its Protocol Buffers form.</summary>
internal static class TryCodec
{
    public static Proto.AskUse Write(LockMessageBody.AskUse ask) =>
        new() { Try = ask.Try, Number = ask.Number, Wanted = (uint)ask.Wanted };

    public static Proto.UseAnswered Write(LockMessageBody.UseAnswered answer) =>
        new() { Try = answer.Try, Number = answer.Number, Use = (uint)answer.Use };

    public static IEnumerable<Proto.Obstacle> Write(IReadOnlyList<LockId>? obstacles) =>
        obstacles?.Select(id => new Proto.Obstacle { Member = id.Owner.Value, Number = id.Number }) ?? [];

    public static LockMessageBody Read(Proto.AskUse wire) =>
        new LockMessageBody.AskUse(wire.Try, BodyReader.Positive(wire.Number, "number"), BodyReader.Mode(wire.Wanted));

    public static LockMessageBody Read(Proto.UseAnswered wire) => new LockMessageBody.UseAnswered(
        wire.Try,
        BodyReader.Positive(wire.Number, "number"),
        wire.Use <= (uint)LockUse.Unused ? (LockUse)wire.Use : LockUse.Unknown);

    public static LockId[]? Read(IReadOnlyList<Proto.Obstacle> wire) =>
        wire.Count == 0 ? null : [.. wire.Take(TryObstacles.MaxNamed).Select(ReadObstacle)];

    private static LockId ReadObstacle(Proto.Obstacle wire) =>
        new(new MemberId(BodyReader.Positive(wire.Member, "member")), BodyReader.Positive(wire.Number, "number"));
}
