using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;

namespace Cluster.Api.Server.Locks;

/// <summary>How far a reader has come at each master of a lock space that has more to tell; all of it together is one cursor.</summary>
internal sealed class MasterPlaces
{
    private const string List = "waits";

    private readonly Dictionary<ulong, string>? _places;

    private MasterPlaces(Dictionary<ulong, string>? places) => _places = places;

    /// <summary>Reads a cursor; without one all masters are asked from their first resource on.</summary>
    /// <exception cref="ProblemException">It is none of this list.</exception>
    public static MasterPlaces Read(string? cursor, GroupDocument group)
    {
        if (PageCursor.Read(cursor, List) is not { } text)
        {
            return new MasterPlaces(null);
        }

        Dictionary<ulong, string> places = [];
        foreach (string place in text.Split('\n'))
        {
            int space = place.IndexOf(' ', StringComparison.Ordinal);
            if (space < 1 || !ulong.TryParse(place.AsSpan(0, space), NumberStyles.None, CultureInfo.InvariantCulture, out ulong member))
            {
                throw Problems.InvalidParameter($"cursor={Problems.Shown(cursor!)} is not a valid cursor for this list. Pass the 'next' of the previous page, or omit it to start over.");
            }

            places[member] = place[(space + 1)..];
        }

        // What a master that has left had still to tell is with others now.
        return places.Keys.All(member => group.Members.Any(each => each.Member == member))
            ? new MasterPlaces(places)
            : throw Problems.InvalidParameter($"Members of lock space '{group.Name}' have left since the previous page, and their resources have moved. Omit 'cursor' to start over.");
    }

    /// <summary>The cursor of the next page; null when no master has more.</summary>
    public static string? Write(IEnumerable<(ulong Member, string? Next)> masters)
    {
        string text = string.Join('\n', masters.Where(master => master.Next is not null).Select(master => string.Create(CultureInfo.InvariantCulture, $"{master.Member} {master.Next}")));
        return text.Length == 0 ? null : PageCursor.Write(List, text);
    }

    public bool Includes(GroupMemberDocument master) => _places is null || _places.ContainsKey(master.Member);

    public string? Of(GroupMemberDocument master) => _places?.GetValueOrDefault(master.Member);
}
