using Cluster.Locks;

namespace Cluster.Linearizability.Locks;

/// <summary>
/// The tables of the lock model, written down once more: a specification that took the product's own would share its errors.
/// </summary>
internal static class ModeRules
{
    // By mode held and mode asked for, from NL to EX: + where both go together.
    private static readonly string[] s_compatible =
    [
        "++++++",
        "+++++-",
        "+++---",
        "++-+--",
        "++----",
        "+-----",
    ];

    // By mode held, from none to EX, and mode granted: R where the value block is read, W where it is written.
    private static readonly string[] s_valueBlock =
    [
        "RRRRRR",
        "RRRRRR",
        "-RRRRR",
        "--RRRR",
        "---RRR",
        "WWWWWR",
        "WWWWWW",
    ];

    public static bool AreCompatible(LockMode held, LockMode asked) => s_compatible[(int)held][(int)asked] == '+';

    /// <summary>R, W or -, for a grant.</summary>
    public static char ValueBlock(LockMode? held, LockMode granted) =>
        s_valueBlock[held is { } mode ? (int)mode + 1 : 0][(int)granted];

    /// <summary>True when nobody else can write: PW and EX.</summary>
    public static bool IsExclusive(LockMode mode) => mode is LockMode.PW or LockMode.EX;
}
