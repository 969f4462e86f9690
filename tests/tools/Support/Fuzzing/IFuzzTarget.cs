using System.Reflection;

namespace Cluster.Tests.Support.Fuzzing;

/// <summary>A decoder and the rules that it keeps for any input.</summary>
public interface IFuzzTarget
{
    /// <summary>Its name in <c>./cluster fuzz</c>.</summary>
    string Name { get; }

    /// <summary>The types whose branches guide the search, by the start of their full names.</summary>
    IEnumerable<(Assembly Assembly, string Prefix)> Traced { get; }

    /// <summary>Valid inputs to start from.</summary>
    IEnumerable<byte[]> Seeds();

    /// <summary>Decodes the input on the calling thread, without changing it. Any exception is a finding.</summary>
    void Check(byte[] input);
}
