using System.Globalization;
using Cluster.Api.Archive.Keeping;
using Cluster.Api.Archive.Reading;
using Cluster.Api.Archive.Records;
using Cluster.Api.Archive.Writing;
using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Archive.Tests.Support;

/// <summary>A cluster whose events are made by the test. Several nodes may share it; each leads when it is told so.</summary>
internal sealed class FakeHistory
{
    private readonly Lock _gate = new();
    private readonly List<HistoryRecord> _events = [];
    private TaskCompletionSource _more = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public EventPosition DroppedThrough { get; private set; }

    public (KnownRow? Row, EventPosition Through) Mark { get; private set; }

    public int Marks { get; private set; }

    public IReadOnlyList<HistoryRecord> Events
    {
        get
        {
            lock (_gate)
            {
                return [.. _events];
            }
        }
    }

    /// <summary>An event; the index grows by one each time.</summary>
    public static HistoryRecord Event(ulong index, string node = "n1", string reason = "silent", DateTime? at = null) => HistoryRecord.Of(
        new HistoryPosition(new EventPosition(index, 1), 0),
        new CloudEvent
        {
            Id = $"{index}.1",
            Source = "/clusters/test",
            Type = "cluster.node-down",
            Subject = $"nodes/{node}",
            Time = at ?? DateTime.UnixEpoch.AddDays(20_000).AddSeconds(index),
            Data = new NodeDownData(node, index, reason, 900) { Epoch = index },
        });

    public static HistoryRecord[] Some(ulong first, int count) => [.. Enumerable.Range(0, count).Select(at => Event(first + (ulong)at, string.Create(CultureInfo.InvariantCulture, $"n{at % 5}")))];

    public void Emit(int count)
    {
        lock (_gate)
        {
            _events.AddRange(Some(_events.Count == 0 ? 1 : _events[^1].Position.Event.Index + 1, count));
            _more.TrySetResult();
            _more = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>The newest event has closed an operation that the ledger knows no more.</summary>
    public void Forget(ulong operation)
    {
        lock (_gate)
        {
            _events.Add(HistoryNotes.Forgotten("test", _events[^1].Position with { Part = 1 }, operation, DateTime.UnixEpoch));
        }
    }

    /// <summary>The oldest events are gone.</summary>
    public void Drop(int count)
    {
        lock (_gate)
        {
            DroppedThrough = _events[count - 1].Position.Event;
            _events.RemoveRange(0, count);
        }
    }

    public Node NewNode(ulong? term) => new(this) { Term = term };

    /// <summary>One node's view.</summary>
    internal sealed class Node(FakeHistory history) : IHistorySource
    {
        public ulong? Term { get; set; }

        public Task<SourceStanding> StandAsync(EventPosition? after, CancellationToken cancellation)
        {
            lock (history._gate)
            {
                HistoryRecord[] waiting = [.. history._events.Where(each => each.Position.Event > (after ?? history.Mark.Through))];
                return Task.FromResult(new SourceStanding
                {
                    LeadsTerm = Term,
                    DroppedThrough = history.DroppedThrough,
                    Last = history._events.Count > 0 ? history._events[^1].Position.Event : history.DroppedThrough,
                    Waiting = waiting.Length,
                    WaitingSinceUnixMs = waiting.FirstOrDefault()?.AtUnixMs ?? 0,
                    CanMark = true,
                    Marked = history.Mark.Row,
                    MarkedThrough = history.Mark.Through,
                });
            }
        }

        public Task<IReadOnlyList<HistoryRecord>> ReadAsync(EventPosition after, ulong wholeAfter, int limit, CancellationToken cancellation) =>
            Task.FromResult<IReadOnlyList<HistoryRecord>>([.. history.Events.Where(each => each.Position.Event > after).Take(limit)]);

        public Task<IReadOnlyList<HistoryRecord>> ReadLostOperationsAsync(EventPosition from, EventPosition through, CancellationToken cancellation) =>
            Task.FromResult<IReadOnlyList<HistoryRecord>>([]);

        public async Task WaitAsync(EventPosition after, TimeSpan longest, CancellationToken cancellation)
        {
            Task more;
            lock (history._gate)
            {
                more = history._events.Count > 0 && history._events[^1].Position.Event > after ? Task.CompletedTask : history._more.Task;
            }

            await Task.WhenAny(more, Task.Delay(longest, cancellation));
        }

        public Task MarkAsync(ArchiveHead head, CancellationToken cancellation)
        {
            lock (history._gate)
            {
                history.Mark = (new KnownRow($"{head.Archive}", head.Row, head.Hash), head.Last.Event);
                history.Marks++;
            }

            return Task.CompletedTask;
        }
    }
}
