namespace Cluster.Api.Planning.Input;

/// <summary>Finds the key that an unknown one stands for: a typing error, or the name in corosync or Pacemaker.</summary>
public static class KeyHint
{
    private static readonly (string Theirs, string Ours)[] s_foreign =
    [
        ("cluster_name", "cluster"), ("nodelist", "nodes"), ("nodeid", "id"), ("ring0_addr", "address"),
        ("ring1_addr", "addresses"), ("token", "timing.tolerance"), ("auto_tie_breaker_node", "quorum.twoNodeFavoured"),
        ("no-quorum-policy", "quorum.noQuorum"), ("priority-fencing-delay", "quorum.twoNodeDelay"),
        ("stonith-action", "fencing.onDown"), ("stonith-timeout", "fencing.attemptDeadline"),
        ("stonith-max-attempts", "fencing.attemptsMax"), ("stonith-watchdog-timeout", "watchdog.timeout"),
        ("pcmk_host_list", "targets"), ("pcmk_host_map", "plugs"), ("pcmk_host_check", "listFromDevice"),
        ("pcmk_delay_base", "delay"), ("pcmk_delay_max", "delayMax"), ("pcmk_action_limit", "concurrency"),
        ("pcmk_off_timeout", "offTimeout"), ("pcmk_reboot_timeout", "offTimeout"), ("pcmk_on_timeout", "onTimeout"),
        ("pcmk_monitor_timeout", "statusTimeout"), ("pcmk_status_timeout", "statusTimeout"), ("pcmk_off_retries", "tries"),
        ("pcmk_reboot_retries", "tries"),
    ];

    /// <summary>The key that is probably meant; null if there is none.</summary>
    /// <param name="unknown">What is written.</param>
    /// <param name="known">The keys that are allowed in its place, with or without their sections.</param>
    public static string? For(string unknown, IReadOnlyCollection<string> known)
    {
        string name = Last(unknown);
        return known.FirstOrDefault(key => ScalarText.IsSameWord(Last(key), name))
            ?? s_foreign.Where(pair => ScalarText.IsSameWord(pair.Theirs, name)).Select(pair => pair.Ours).FirstOrDefault()
            ?? known.FirstOrDefault(key => IsOneEditAway(Last(key), name));
    }

    private static string Last(string key) => key[(key.LastIndexOf('.') + 1)..];

    /// <summary>One letter more, less or different, or two exchanged.</summary>
    private static bool IsOneEditAway(ReadOnlySpan<char> one, ReadOnlySpan<char> other)
    {
        if (Math.Min(one.Length, other.Length) < 3)
        {
            return false;
        }

        int same = one.CommonPrefixLength(other);
        one = one[same..];
        other = other[same..];
        while (!one.IsEmpty && !other.IsEmpty && one[^1] == other[^1])
        {
            one = one[..^1];
            other = other[..^1];
        }

        return Math.Max(one.Length, other.Length) <= 1 || (one is [var a, var b] && other is [var c, var d] && a == d && b == c);
    }
}
