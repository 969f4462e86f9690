using System.Runtime.CompilerServices;

namespace Cluster;

/// <summary>
/// The switch of all mutants: deliberate bugs that the checkers must catch. Write the true rule whole, and the mutant as a
/// statement of its own: <c>if (Mutants.IsOn(chosen, SomeMutations.Name))</c>. The build of the shipped programs removes
/// these statements (packaging/strip-mutants.sh).
/// </summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class Mutants
{
    /// <summary>Whether one of the flags in <paramref name="mutant"/> is chosen.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsOn<T>(T chosen, T mutant)
        where T : struct, Enum =>
        Unsafe.SizeOf<T>() == sizeof(long)
            ? (Unsafe.BitCast<T, long>(chosen) & Unsafe.BitCast<T, long>(mutant)) != 0
            : (Unsafe.BitCast<T, int>(chosen) & Unsafe.BitCast<T, int>(mutant)) != 0;
}
