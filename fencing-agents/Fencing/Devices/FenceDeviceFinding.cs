namespace Cluster.Fencing;

/// <summary>One error in the configuration of a device. It never holds a secret.</summary>
public sealed class FenceDeviceFinding
{
    private readonly string _complaint;

    internal FenceDeviceFinding(FenceFindingKind kind, string device, string complaint, string? parameter = null) =>
        (Kind, Device, _complaint, Parameter) = (kind, device, complaint, parameter);

    /// <summary>What it is about.</summary>
    public FenceFindingKind Kind { get; }

    /// <summary>The device's name.</summary>
    public string Device { get; }

    /// <summary>The parameter's name; null unless the kind is <see cref="FenceFindingKind.Parameter"/>.</summary>
    public string? Parameter { get; }

    /// <summary>What is wrong with which device, and what to do. The wording may change in any release.</summary>
    public string Text => Kind switch
    {
        FenceFindingKind.Parameter => $"Fence device '{Device}': parameter '{Parameter}' {_complaint}",
        FenceFindingKind.Name => _complaint,

        // A plug-in reports text alone, which may name the device already.
        FenceFindingKind.Other when _complaint.Contains($"'{Device}'", StringComparison.Ordinal) => _complaint,
        _ => $"Fence device '{Device}': {_complaint}",
    };

    internal static FenceDeviceFinding OfSetting(FenceDevice device, string complaint) =>
        new(FenceFindingKind.Setting, device.Name, complaint);

    internal static FenceDeviceFinding OfParameter(FenceDevice device, string parameter, string complaint) =>
        new(FenceFindingKind.Parameter, device.Name, complaint, parameter);

    internal static FenceDeviceFinding OfText(FenceDevice device, string text) => new(FenceFindingKind.Other, device.Name, text);

    internal static FenceDeviceFinding OfError(FenceDevice device, FenceConfigurationException error) =>
        error.Findings is [var only] && only.Device == device.Name ? only : OfText(device, error.Message);

    internal FenceDeviceFinding WithParameter(string parameter) => new(Kind, Device, _complaint, parameter);
}
