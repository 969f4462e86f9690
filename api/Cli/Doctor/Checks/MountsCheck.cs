using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Kernels whose lock traffic has one path. It is a warning where the node has a second network to use.</summary>
internal static class MountsCheck
{
    public static IEnumerable<Finding> Run(Examination examination)
    {
        // A kernel's addresses are the part of its endpoint before the semicolon, with commas between them.
        SortedSet<string> nodes = new(
            from space in examination.Cluster.Groups
            where space.KernelLockSpace is not null
            from member in space.Members
            where !member.Endpoint.Split(';')[0].Contains(',', StringComparison.Ordinal)
            select member.Node,
            StringComparer.Ordinal);
        if (nodes.Count > 0)
        {
            bool hasSecond = examination.Cluster.Nodes.Any(HasSecond);
            yield return new Finding(
                hasSecond ? Severity.Warning : Severity.Notice,
                $"mounts depend on one network: the kernel's lock manager has one address on {string.Join(", ", nodes)}",
                $"{(hasSecond ? "" : "give each node a second network; then ")}unmount on all nodes, "
                    + "and run cluster-dlmd with --protocol sctp");
        }

        bool HasSecond(NodeDocument node) => nodes.Contains(node.Name) && node.Addresses.Count > 1;
    }
}
