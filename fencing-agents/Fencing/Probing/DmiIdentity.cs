namespace Cluster.Fencing;

/// <summary>What this machine's firmware says it is (SMBIOS, as the kernel shows it under <c>/sys/class/dmi/id</c>).</summary>
public static class DmiIdentity
{
    private const string Folder = "/sys/class/dmi/id";
    private static readonly string[] s_files = ["product_uuid", "product_serial", "chassis_serial", "board_serial"];

    /// <summary>The system's UUID and serial numbers, as far as they can be read and say anything. Most are readable by root only.</summary>
    /// <param name="folder">Where they stand; null for the kernel's own place.</param>
    public static IReadOnlyList<string> Read(string? folder = null)
    {
        var found = new List<string>();
        foreach (var file in s_files)
        {
            try
            {
                // A node that no longer reported what the ledger holds of it would join as another machine.
                var read = File.ReadAllText(Path.Combine(folder ?? Folder, file)).Trim();
                var text = Placeholders.MayBeStored(read) ? read : MachineIdentity.Meaningful(read);
                if (text.Length is > 0 and <= 128 && !text.Any(char.IsControl) && !found.Contains(text, StringComparer.OrdinalIgnoreCase))
                {
                    found.Add(text);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // No such thing on this machine, or not for this user.
            }
        }

        return found;
    }
}
