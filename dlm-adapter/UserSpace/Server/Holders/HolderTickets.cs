using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>One member's way to the <see cref="Registrations"/> of its lock space, which has the rules.</summary>
/// <param name="succession">The lock space.</param>
/// <param name="group">The member.</param>
/// <param name="record">Has the member's grants and registrations for the next lockd; null: none does.</param>
/// <param name="marks">The member's idle marks.</param>
internal sealed class HolderTickets(SuccessionHost succession, IGroupMembership group, SpaceRecord? record, IdleMarks marks)
{
    private readonly Func<IIdleMark?> _newMark = () => marks.TryAdd() is { } mark ? new MappedMark(marks, mark) : null;

    /// <summary>Identifies this member to clients, also across clusters; 0 if the daemon does not track holders.</summary>
    public ulong Scope { get; } = group.TracksHolders ? (ulong)Random.Shared.NextInt64(1, long.MaxValue) : 0;

    public bool IsTracking => Scope != 0;

    public SpaceRecord? Record => record;

    /// <summary>Registers the process, unless it is registered. The ticket must be returned also if that has failed.</summary>
    /// <param name="process">The process.</param>
    /// <param name="isRecorded">All its locks are recorded, so the next lockd may release it when it has restored them.</param>
    public Task<HolderTicket> TakeAsync(HolderProcess process, bool isRecorded) => IsTracking
        ? succession.TakeAsync(core => core.Registrations.Take(NameOf(process), isRecorded ? record?.Grants : null))
        : Task.FromResult(new HolderTicket(NameOf(process)) { IsAnswered = true });

    /// <inheritdoc cref="Succession.Protect"/>
    public Task<HolderTicket> ProtectAsync(RecordedSession session, HolderProcess process) =>
        succession.TakeAsync(core => core.Protect(session, NameOf(process), group.TracksOrigins));

    /// <inheritdoc cref="Registrations.TryKeepIdle"/>
    public bool TryKeepIdle(HolderTicket ticket) =>
        group is IIdleMarking && ClientProcess.LingerOf(ticket.Name.Process.Id) == TimeSpan.Zero
        && succession.Step(core => core.Registrations.TryKeepIdle(ticket, _newMark));

    /// <inheritdoc cref="Registrations.Wake"/>
    public void Wake(HolderTicket ticket)
    {
        if (ticket.IsIdle)
        {
            succession.Wake(ticket);
        }
    }

    /// <inheritdoc cref="Registrations.Evict"/>
    public void Evict(HolderTicket ticket) => succession.Step(core => core.Registrations.Evict(ticket));

    /// <inheritdoc cref="Registrations.Supersede"/>
    public void Supersede(HolderTicket inDoubt, HolderTicket next, SessionName known) =>
        succession.Step(core => core.Registrations.Supersede(inDoubt, next, known));

    /// <inheritdoc cref="Registrations.Return"/>
    public void Return(HolderTicket ticket) => succession.Step(core => core.Registrations.Return(ticket));

    /// <inheritdoc cref="SuccessionHost.WhenSettled"/>
    public Task<string?> WhenSettled(HolderProcess process) => succession.WhenSettled(NameOf(process));

    /// <inheritdoc cref="SuccessionHost.FlushAsync"/>
    public Task FlushAsync() => succession.FlushAsync();

    private Registration NameOf(HolderProcess process) => new(group.Id, SpaceRecord.ToRecorded(process));
}
