using System.ComponentModel;
using Microsoft.AspNetCore.Mvc;

namespace Cluster.Api.Server.Http;

/// <summary>Which page of a list is asked for. The same for all lists whose items have keys that don't change.</summary>
internal sealed class PageQuery
{
    /// <summary>The most items on a page, and what whoever names no limit gets.</summary>
    public const int Most = 1000;

    [FromQuery(Name = "limit")]
    [Description("Maximum number of items, 1 to 1000. Default: 1000.")]
    public string? Limit { get; init; }

    [FromQuery(Name = "cursor")]
    [Description("The 'next' of the previous page; omit for the first page. Items added or removed in between cause no other item to be skipped or repeated.")]
    public string? Cursor { get; init; }

    /// <summary>Cuts the page out of the whole list.</summary>
    /// <param name="all">All items.</param>
    /// <param name="list">The list's name: a cursor is good for one list only.</param>
    /// <param name="keyOf">What tells an item from the others for as long as it is there. The items are told in its ordinal order.</param>
    /// <returns>The page, and the cursor of the one that follows; null on the last.</returns>
    /// <exception cref="ProblemException">Limit or cursor make no sense.</exception>
    public (IReadOnlyList<T> Items, string? Next) Cut<T>(IEnumerable<T> all, string list, Func<T, string> keyOf)
    {
        int most = QueryValues.Number(Limit, "limit", Most, 1, Most);
        string? after = PageCursor.Read(Cursor, list);
        T[] found =
        [
            .. all.Where(item => after is null || string.CompareOrdinal(keyOf(item), after) > 0).OrderBy(keyOf, StringComparer.Ordinal).Take(most + 1),
        ];
        return found.Length > most ? (found[..most], PageCursor.Write(list, keyOf(found[most - 1]))) : (found, null);
    }
}
