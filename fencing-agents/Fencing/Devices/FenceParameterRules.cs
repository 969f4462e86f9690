using System.Globalization;
using static Cluster.Fencing.FenceDeviceFinding;

namespace Cluster.Fencing;

/// <summary>Checks a device's parameters against what its agent says it takes. Pure; a secret's value is never repeated.</summary>
internal static class FenceParameterRules
{
    private static readonly string[] s_booleans = ["true", "false", "1", "0", "yes", "no", "on", "off"];

    public static FenceDeviceFindings Check(FenceDevice device, IReadOnlyList<FenceParameter> parameters, bool acceptsOther)
    {
        var errors = new List<FenceDeviceFinding>();
        var warnings = new List<FenceDeviceFinding>();
        var known = new Dictionary<string, FenceParameter>(StringComparer.Ordinal);
        foreach (var parameter in parameters)
        {
            known.TryAdd(parameter.Name, parameter);
        }

        foreach (var (name, value) in device.Parameters.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (known.TryGetValue(name, out var parameter))
            {
                CheckValue(device, parameter, value, errors, warnings);
            }
            else if (PacemakerNames.ForOwnParameter(name) is { } ours)
            {
                // A program ignores what it does not know, so a device that has one still loads.
                (acceptsOther ? warnings : errors).Add(OfParameter(device, name, $"is Pacemaker's, and has no effect here. {ours}"));
            }
            else if (!acceptsOther)
            {
                errors.Add(OfParameter(device, name, $"is not known to agent '{device.Agent}'.{Meant(name, known.Keys)} "
                    + $"It takes: {string.Join(", ", known.Keys.Order(StringComparer.Ordinal))}."));
            }
        }

        foreach (var parameter in parameters.Where(parameter => parameter.Required && !IsSet(device, parameter, parameters)))
        {
            errors.Add(OfParameter(device, parameter.Name, $"is missing. Set it: {parameter.Description}"));
        }

        return FenceDeviceFindings.Of(errors, warnings.Select(warning => warning.Text));
    }

    // An older name of a parameter sets it too.
    private static bool IsSet(FenceDevice device, FenceParameter parameter, IReadOnlyList<FenceParameter> parameters) =>
        HasValue(device, parameter.Name)
        || parameters.Any(other => (other.ReplacedBy == parameter.Name || parameter.ReplacedBy == other.Name) && HasValue(device, other.Name));

    private static bool HasValue(FenceDevice device, string name) => device.Parameters.TryGetValue(name, out var value) && !string.IsNullOrWhiteSpace(value);

    private static void CheckValue(
        FenceDevice device,
        FenceParameter parameter,
        string value,
        List<FenceDeviceFinding> errors,
        List<FenceDeviceFinding> warnings)
    {
        if (parameter.Deprecated || parameter.ReplacedBy is not null)
        {
            warnings.Add(OfParameter(device, parameter.Name, "is kept for old configurations only."
                + (parameter.ReplacedBy is { } better ? $" Write '{better}' instead." : " Leave it out.")));
        }

        if (value.AsSpan().IndexOfAny('\n', '\r', '\0') >= 0)
        {
            errors.Add(OfParameter(device, parameter.Name, "contains a line break. Write it on one line."));
        }
        else if (parameter.Secret)
        {
            if (value.Length > 0 && !SecretSource.IsReference(value))
            {
                errors.Add(OfParameter(device, parameter.Name, $"is a secret in the clear. Write {SecretSource.Ways} instead."));
            }
        }
        else if (value.Length > 0 && Complaint(parameter, value) is { } complaint)
        {
            errors.Add(OfParameter(device, parameter.Name, $"is '{Shown(value)}'. {complaint}"));
        }
    }

    private static string? Complaint(FenceParameter parameter, string value) => parameter.Type switch
    {
        FenceParameterType.Integer when !long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _) =>
            !parameter.TakesUnits ? "Write a whole number."
            : IsDuration(value) ? null
            : $"Write a whole number, or a time with its unit: {DurationText.Examples}.",
        FenceParameterType.Duration when !IsDuration(value) =>
            $"Write a time in seconds, or with its unit: {DurationText.Examples}.",
        FenceParameterType.Boolean when !s_booleans.Contains(value, StringComparer.OrdinalIgnoreCase) => "Write true or false.",
        FenceParameterType.Choice when parameter.Choices.Count > 0
            && !parameter.Choices.Contains(value, parameter.IgnoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal) =>
            $"Write one of: {string.Join(", ", parameter.Choices)}.",
        _ => null,
    };

    private static bool IsDuration(string value) => DurationText.Parse(value, DurationText.Second) < TimeSpan.MaxValue;

    private static string Shown(string value) => value.Length <= 80 ? value : value[..80] + "…";

    // A typing error is most often one letter off, or another way of writing the same word.
    private static string Meant(string name, IEnumerable<string> known)
    {
        var plain = Plain(name);
        var near = known.Order(StringComparer.Ordinal).FirstOrDefault(word => Plain(word) == plain || Differs(Plain(word), plain) <= 1)
            ?? known.FirstOrDefault(word => word == PacemakerNames.ForAgentParameter(name));
        return near is null ? "" : $" Did you mean '{near}'?";
    }

    private static string Plain(string name) => name.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal).ToUpperInvariant();

    private static int Differs(string one, string other)
    {
        if (Math.Abs(one.Length - other.Length) > 1 || Math.Min(one.Length, other.Length) < 3)
        {
            return 2;
        }

        var start = 0;
        while (start < one.Length && start < other.Length && one[start] == other[start])
        {
            start++;
        }

        var end = 0;
        while (end < one.Length - start && end < other.Length - start && one[^(end + 1)] == other[^(end + 1)])
        {
            end++;
        }

        return Math.Max(one.Length, other.Length) - start - end;
    }
}
