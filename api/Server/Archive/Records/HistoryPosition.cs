using System.Globalization;
using Cluster.Membership;

namespace Cluster.Api.Archive.Records;

/// <summary>
/// Where something stands in the history: at an event of the cluster's order, or, with <paramref name="Part"/> from 1 on, after it. Written as <c>1042.1</c> or <c>1042.1.2</c>.
/// </summary>
/// <param name="Event">The event's place.</param>
/// <param name="Part">0 for the event itself.</param>
public readonly record struct HistoryPosition(EventPosition Event, int Part) : IComparable<HistoryPosition>
{
    /// <summary>Reads the written form.</summary>
    public static bool TryParse(string text, out HistoryPosition position)
    {
        position = default;
        string[] numbers = text.Split('.');
        int part = 0;
        if (numbers.Length > 3
            || !EventPosition.TryParse(string.Join('.', numbers.Take(2)), out EventPosition place)
            // What no log reaches is a typing error, and more than the database can count.
            || place.Index > long.MaxValue
            || (numbers.Length == 3 && !int.TryParse(numbers[2], NumberStyles.None, CultureInfo.InvariantCulture, out part)))
        {
            return false;
        }

        position = new HistoryPosition(place, part);
        return true;
    }

    /// <inheritdoc/>
    public int CompareTo(HistoryPosition other)
    {
        int byEvent = Event.CompareTo(other.Event);
        return byEvent != 0 ? byEvent : Part.CompareTo(other.Part);
    }

    /// <inheritdoc/>
    public override string ToString() => Part == 0 ? Event.ToString() : string.Create(CultureInfo.InvariantCulture, $"{Event.Index}.{Event.Ordinal}.{Part}");

    public static bool operator <(HistoryPosition left, HistoryPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(HistoryPosition left, HistoryPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(HistoryPosition left, HistoryPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(HistoryPosition left, HistoryPosition right) => left.CompareTo(right) >= 0;
}
