namespace Cluster.Membership;

/// <summary>
/// Keeps members that speak different protocols out of one group, where each would report the other as faulty. A member of
/// release 0.6.0 names no kind and may be of any, so it is let in unless a member requires a kind.
/// </summary>
public static class GroupKinds
{
    /// <summary>What <see cref="IsWellFormed"/> checks, for a refusal.</summary>
    public const string Rule = "a kind has 1 to 64 characters of a-z 0-9 . _ -, and a member that requires one must name it";

    private const string LockServer = "lockd";

    /// <summary>Whether it is the kind of one of the cluster's lock managers in user space, or of its supervisors.</summary>
    public static bool IsOwn(string kind) => kind is LockServer or "in-process" or ServiceNames.SupervisorKind;

    /// <summary>Whether a join may name this kind.</summary>
    public static bool IsWellFormed(string kind, bool isRequired) =>
        kind.Length == 0 ? !isRequired : GroupTable.IsGroupName(kind);

    internal static string OfMembers(GroupRecord group) =>
        group.Members.FirstOrDefault(member => member.Kind.Length > 0)?.Kind ?? "";

    /// <summary>
    /// Null unless the join would put a lock server and a stranger into one group. A lock space that an operator has named
    /// requires no kind, because lockd of release 0.6.0 names none, so the joiner's daemon tells the two apart.
    /// </summary>
    internal static string? RefusalOfStranger(GroupRecord group, string kind, bool isStranger)
    {
        if (isStranger && group.Kind == LockServer)
        {
            return $"group {group.Name} is a lock space of lockd, and this member names no kind; choose another name";
        }

        return kind == LockServer && group.Members.FirstOrDefault(member => member.IsStranger) is { } stranger
            ? $"group {group.Name} is used by another program, process {stranger.ProcessId} on {stranger.Member.NodeName}; "
                + "stop that, or choose another name"
            : null;
    }

    /// <summary>Null if a member of this kind may join.</summary>
    internal static string? RefusalOf(GroupRecord group, string kind, bool isRequired)
    {
        if (kind.Length == 0)
        {
            return group.Members.Any(member => member.RequiresKind) || group.Departed.Any(member => member.RequiresKind)
                ? $"group {group.Name} admits only members of kind '{group.Kind}', and this one names no kind; "
                    + "choose another name, or upgrade this program if it is of that kind"
                : null;
        }

        // An empty group keeps its kind only against names that no operator has chosen: its users may come back.
        if (group.Phase == GroupPhase.Empty && !isRequired)
        {
            return null;
        }

        string[] kinds = [group.Kind, .. group.Members.Select(member => member.Kind)];
        if (Array.Find(kinds, each => each.Length > 0 && each != kind) is { } other)
        {
            return $"group {group.Name} is of kind '{other}', not '{kind}'; choose another name";
        }

        return isRequired && Array.Exists(kinds, each => each.Length == 0)
            ? $"group {group.Name} may be of another kind than '{kind}': it is used by a program that names none; "
                + "choose another name, or have an operator configure this one"
            : null;
    }
}
