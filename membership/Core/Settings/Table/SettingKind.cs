namespace Cluster.Membership;

/// <summary>The type of a setting's value, and how the log stores it.</summary>
public enum SettingKind
{
    /// <summary>A <see cref="TimeSpan"/>, stored as a <see cref="uint"/> of milliseconds.</summary>
    Duration,

    /// <summary>An <see cref="int"/>, stored as a <see cref="uint"/>.</summary>
    Count,

    /// <summary>A <see cref="double"/>, stored as a <see cref="uint"/> of thousandths.</summary>
    Ratio,

    /// <summary>A <see cref="bool"/> whose default is false.</summary>
    Flag,

    /// <summary>A value of an enum, which users write as a word.</summary>
    Word,

    /// <summary>A <see cref="string"/>.</summary>
    Text,

    /// <summary>A node's id, which users write as its name; stored as a <see cref="uint"/>.</summary>
    Node,
}
