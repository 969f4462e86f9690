using System.Runtime.InteropServices;
using Cluster.Consensus;

namespace Cluster.ConsensusNode.State;

/// <summary>
/// A leader's claim: it was elected at <paramref name="Since"/>, and nobody else can be before <paramref name="Until"/>.
/// </summary>
/// <param name="Term">Its term.</param>
/// <param name="Since">Nanoseconds of the boot-time clock, which all processes of a machine share.</param>
/// <param name="Until">The same.</param>
public readonly record struct LeaseClaim(ulong Term, long Since, long Until);

/// <summary>The claims of one node. Each is handed to the kernel at once, so it outlives a kill of the process.</summary>
/// <param name="path">The file; appended to.</param>
public sealed class LeaseFile(string path)
{
    private LeaseClaim _last;

    /// <summary>The file that belongs to a data folder.</summary>
    public static string Of(string data) => Path.TrimEndingDirectorySeparator(data) + ".leases";

    /// <summary>The claims in a file, oldest first.</summary>
    public static LeaseClaim[] Read(string path) => MemoryMarshal.Cast<byte, LeaseClaim>(File.ReadAllBytes(path)).ToArray();

    /// <summary>Notes a new tenure, or a longer claim.</summary>
    public void Note(in ReplicatedLogStatus status)
    {
        if (status.IsLeader && (status.Term.Value != _last.Term || status.ConfirmedUntil.Nanoseconds > _last.Until))
        {
            _last = new LeaseClaim(status.Term.Value, status.LeaderSince.Nanoseconds, status.ConfirmedUntil.Nanoseconds);
            File.AppendAllBytes(path, MemoryMarshal.AsBytes(new ReadOnlySpan<LeaseClaim>(in _last)));
        }
    }
}
