namespace Cluster.Fencing;

/// <summary>A parameter that an agent takes.</summary>
/// <param name="Name">Its name in the configuration.</param>
/// <param name="Required">Whether a device must set it.</param>
/// <param name="Secret">Whether its value is a secret: then the configuration holds a reference, not the value.</param>
/// <param name="Default">The value when it is not set, for documentation.</param>
/// <param name="Description">One sentence.</param>
public sealed record FenceParameter(string Name, bool Required, bool Secret, string? Default, string Description)
{
    /// <summary>What its values look like; they are checked before an agent is made.</summary>
    public FenceParameterType Type { get; init; } = FenceParameterType.Text;

    /// <summary>The words it may be, when <see cref="Type"/> is <see cref="FenceParameterType.Choice"/>.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether the agent takes <see cref="Choices"/> in any case.</summary>
    public bool IgnoresCase { get; init; }

    /// <summary>The name to use instead, when this one is kept for old configurations only.</summary>
    public string? ReplacedBy { get; init; }

    /// <summary>Whether it is kept for old configurations only.</summary>
    public bool Deprecated { get; init; }

    /// <summary>An integer that counts time, and so may be written with units. Its released type stays.</summary>
    internal bool TakesUnits { get; init; }
}
