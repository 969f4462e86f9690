using System.Security.Cryptography;
using System.Text;

namespace Cluster.Fencing.Driver;

/// <summary>
/// The machine on which a scheduler has placed a node. The node publishes it as one of its identities, so a move is a change of
/// machine for the ledger: devices must earn their evidence again, and the new boot id does not end the former incarnation.
/// </summary>
internal readonly record struct MachineName
{
    private const string Prefix = "scheduled-on:";

    // An identity has at most 128 characters, the name of a Kubernetes node up to 253.
    private const int MaxLength = 96;

    private readonly string _name;

    private MachineName(string name) => _name = name;

    /// <summary>The form in which it is published.</summary>
    public string Identity => Prefix + _name;

    public static MachineName Of(string name) => new(name.Length <= MaxLength
        ? name
        : $"{name[..MaxLength]}~{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 8)}");

    /// <summary>The machine that a node has published; null if it has published none.</summary>
    public static MachineName? Of(FenceNode? node) =>
        node?.Identities.FirstOrDefault(IsName) is { } identity ? new MachineName(identity[Prefix.Length..]) : null;

    /// <summary>The node with only those identities that a device could report.</summary>
    public static FenceNode Without(FenceNode node) =>
        node with { Identities = [.. node.Identities.Where(identity => !IsName(identity))] };

    public override string ToString() => _name;

    private static bool IsName(string identity) => identity.StartsWith(Prefix, StringComparison.Ordinal);
}
