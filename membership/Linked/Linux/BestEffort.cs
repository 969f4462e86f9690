namespace Cluster.Linux;

/// <summary>Uses a file that may be gone, or closed to this user, where the reason does not matter.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class BestEffort
{
    /// <summary>Null if it can't be read.</summary>
    public static string? ReadText(string path) => Read(() => File.ReadAllText(path));

    /// <summary>The type's default if it can't be read.</summary>
    public static T? Read<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>False if the change failed.</summary>
    public static bool Change(Action change) => Read(() =>
    {
        change();
        return true;
    });
}
