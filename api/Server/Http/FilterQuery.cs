using System.ComponentModel;
using Cluster.Api.Planning;
using Microsoft.AspNetCore.Mvc;

namespace Cluster.Api.Server.Http;

/// <summary>Which items of a list are asked for. It applies before the list is cut into pages.</summary>
internal sealed class FilterQuery
{
    [FromQuery(Name = "problems")]
    [Description("Only the items with which something is wrong.")]
    public string? OnlyProblems { get; init; }

    [FromQuery(Name = "match")]
    [Description("Only the items with this name, in which * stands for any text and ? for one character.")]
    public string? Match { get; init; }

    [FromQuery(Name = "state")]
    [Description("Only the items in one of these states, separated by commas.")]
    public string? State { get; init; }

    /// <exception cref="ProblemException">A value is invalid.</exception>
    public IEnumerable<T> Apply<T>(ListKind<T> kind, IEnumerable<T> all, string? node = null, string? label = null)
    {
        var filter = new ListFilter(QueryValues.Flag(OnlyProblems, "problems"), Match, State, node, label);
        return filter.Fault(kind) is var (name, value, remedy)
            ? throw Problems.InvalidParameter($"{name}={Problems.Shown(value)} is invalid; {remedy}.")
            : filter.Apply(kind, all);
    }
}
