using System.Security.Cryptography;
using System.Text;

namespace Cluster.Fencing.Kubernetes;

/// <summary>Names the members that run on Kubernetes Nodes, whose own names may have 253 characters.</summary>
public static class MemberNames
{
    private const int MaxLength = 63;
    private const int HashLength = 8;

    /// <summary>The Node's name if it fits, and otherwise its beginning with a hash of the whole.</summary>
    public static string Of(string node)
    {
        ArgumentNullException.ThrowIfNull(node);
        if (node.Length <= MaxLength)
        {
            return node;
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(node)));
        return $"{node[..(MaxLength - HashLength - 1)]}-{hash[..HashLength]}";
    }
}
