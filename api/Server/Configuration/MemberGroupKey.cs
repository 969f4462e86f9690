using Cluster.Runtime.MemberSocket;

namespace Cluster.Api.Server.Configuration;

/// <summary>Reads <c>members.group</c>: the group that may open the member socket without being an admin.</summary>
internal static class MemberGroupKey
{
    /// <summary>Gives the key's default. Only the package's unit sets it: no other daemon opens its socket unasked.</summary>
    public const string Variable = "CLUSTER_MEMBERS_GROUP";

    /// <returns>The group's id; null if none is named.</returns>
    public static uint? Read(YamlMap members)
    {
        string? written = members.Text("group");
        if ((written ?? Environment.GetEnvironmentVariable(Variable)) is not { Length: > 0 } name)
        {
            return null;
        }

        uint? group = UserDatabase.FindGroup(name);
        if (group is null)
        {
            string source = written is null ? $" (from {Variable})" : "";
            members.Error("group", $"'{name}'{source} is not a group of this machine; create it, or give a group's number");
        }

        return group;
    }
}
