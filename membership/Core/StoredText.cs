namespace Cluster.Membership;

/// <summary>
/// Reads the facts that released logs and snapshots hold only as text. The wording of these texts is part of the stored format.
/// </summary>
internal static class StoredText
{
    /// <summary>The devices that an executor reported for an attempt.</summary>
    public static string[] Devices(string names) => names.Split(", ");
}
