using System.Text.RegularExpressions;

namespace Cluster.Fencing;

/// <summary>Says which nodes a device's own words name as targets. A node that the device lists is named by nobody's words: see <see cref="ListedTargets"/>.</summary>
internal sealed class TargetMatcher
{
    private const int LongestPattern = 512;
    private readonly FenceDevice _device;
    private readonly HashSet<string> _names;
    private readonly Regex? _pattern;

    /// <exception cref="FenceConfigurationException">The pattern is none.</exception>
    public TargetMatcher(FenceDevice device)
    {
        _device = device;
        _names = new HashSet<string>(device.Targets, StringComparer.Ordinal);
        _pattern = device.TargetPattern.Length == 0 ? null : Pattern(device);
    }

    public bool Names(string target) => _names.Contains(target) || _pattern?.IsMatch(target) == true;

    public bool Names(FenceNode node) => Names(node.Name) || (_device.TargetLabels.Count > 0 && BearsLabels(node));

    private bool BearsLabels(FenceNode node) =>
        _device.TargetLabels.All(label => node.Labels.TryGetValue(label.Key, out var present) && present == label.Value);

    private static Regex Pattern(FenceDevice device)
    {
        if (device.TargetPattern.Length > LongestPattern)
        {
            throw new FenceConfigurationException(
                $"Fence device '{device.Name}': the pattern of its targets has {device.TargetPattern.Length} characters. Write at most {LongestPattern}.");
        }

        try
        {
            return new Regex($@"\A(?:{device.TargetPattern})\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new FenceConfigurationException(
                $"Fence device '{device.Name}': the pattern of its targets, '{device.TargetPattern}', is not a regular expression that can be matched in linear time: "
                + $"{error.Message} Write one without back references and look-around, e.g. node-[0-9]+.");
        }
    }
}
