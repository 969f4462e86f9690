using System.Xml.Linq;
using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Evaluates a rule of a location constraint that asks about one attribute of a node.</summary>
internal static class LocationRule
{
    public const string NodeName = "#uname";

    /// <summary>That attribute; null if the rule has several, a date, a role or anything else that is not evaluated.</summary>
    public static string? AttributeOf(XElement rule) =>
        rule.DescendantsAndSelf().All(IsPlain)
        && rule.Descendants().Attributes("attribute").Select(each => each.Value).Distinct().ToList() is [var only]
            ? only
            : null;

    /// <summary>Whether such a rule, or a part of it, holds where the attribute has this value.</summary>
    public static bool Holds(XElement part, string value)
    {
        if (part.Name == "rule")
        {
            return CibDocument.Text(part, "boolean-op") == "or"
                ? part.Elements().Any(each => Holds(each, value))
                : part.Elements().All(each => Holds(each, value));
        }

        string? other = CibDocument.Text(part, "value");
        int order = IsNumeric(part)
            ? Nullable.Compare(PacemakerValues.Integer(value), PacemakerValues.Integer(other))
            : string.Compare(value, other, StringComparison.OrdinalIgnoreCase);
        return CibDocument.Text(part, "operation") switch
        {
            "eq" => order == 0,
            "ne" => order != 0,
            "lt" => order < 0,
            "lte" => order <= 0,
            "gt" => order > 0,
            "gte" => order >= 0,
            var operation => operation == "defined",
        };
    }

    private static bool IsNumeric(XElement expression) => CibDocument.Text(expression, "type") is { } type
        ? type != "string"
        : CibDocument.Text(expression, "operation") is not ("eq" or "ne");

    private static bool IsPlain(XElement part) => part.Name == "rule"
        ? part.HasElements && CibDocument.Text(part, "role") is null or "Started"
        : part.Name == "expression" && CibDocument.Text(part, "value-source") is null or "literal" && IsComparable(part);

    private static bool IsComparable(XElement expression) => CibDocument.Text(expression, "operation") switch
    {
        "defined" or "not_defined" => true,
        "eq" or "ne" or "lt" or "lte" or "gt" or "gte" => !IsNumeric(expression)
            || (CibDocument.Text(expression, "attribute") != NodeName
                && PacemakerValues.Integer(CibDocument.Text(expression, "value")) is not null),
        _ => false,
    };
}
