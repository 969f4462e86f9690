using System.Security.Cryptography;

namespace Cluster.Client.Processes;

/// <summary>A word in a member's file that equals <see cref="Stamp"/> only while one of its holders holds nothing.</summary>
/// <param name="Path">The file's absolute path.</param>
/// <param name="Offset">Where the word is.</param>
/// <param name="Nonce">Random, so that no other holder's word and no other file matches.</param>
internal sealed record IdleMark(string Path, uint Offset, ulong Nonce)
{
    /// <summary>A hash, so that a client can't have the daemon compare a file with bytes of its choice.</summary>
    public ulong Stamp { get; } = BitConverter.ToUInt64(SHA256.HashData(BitConverter.GetBytes(Nonce))) | 1;
}
