using System.Security.Cryptography;
using System.Text;

namespace Cluster.Fencing.Redfish.Session;

/// <summary>
/// Keeps the agent from locking its own account. BMCs lock an account after a few wrong passwords, and every node of the cluster probes; so a refused password is not tried again for
/// a while, a longer one after each refusal. To switch a node it is tried sooner, for the lock may be over. Another password is tried at once.
/// </summary>
internal sealed class LoginGuard(TimeProvider time)
{
    private static readonly TimeSpan s_firstHoldToSwitch = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_longestHoldToSwitch = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_firstHoldToLook = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_longestHoldToLook = TimeSpan.FromMinutes(30);

    private readonly byte[] _salt = RandomNumberGenerator.GetBytes(16);
    private byte[] _refused = [];
    private int _refusals;
    private long _since;
    private TimeSpan _asked;

    /// <summary>How long this password must not be tried; zero when it may be.</summary>
    public TimeSpan Hold(string password, LoginPurpose purpose)
    {
        if (_refusals == 0 || !_refused.AsSpan().SequenceEqual(Print(password)))
        {
            return TimeSpan.Zero;
        }

        var hold = purpose == LoginPurpose.Switch
            ? Doubled(s_firstHoldToSwitch, s_longestHoldToSwitch)
            : Doubled(s_firstHoldToLook, s_longestHoldToLook);
        var left = (hold > _asked ? hold : _asked) - time.GetElapsedTime(_since);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <param name="password">What was refused.</param>
    /// <param name="asked">How long the service asks to be left alone; null when it does not say.</param>
    public void Refused(string password, TimeSpan? asked)
    {
        var print = Print(password);
        _refusals = _refused.AsSpan().SequenceEqual(print) ? _refusals + 1 : 1;
        _refused = print;
        _since = time.GetTimestamp();
        _asked = asked ?? TimeSpan.Zero;
    }

    public void Accepted() => _refusals = 0;

    private TimeSpan Doubled(TimeSpan first, TimeSpan longest) =>
        TimeSpan.FromTicks(Math.Min(longest.Ticks, first.Ticks << Math.Min(_refusals - 1, 10)));

    // The password itself is not kept between actions.
    private byte[] Print(string password) => SHA256.HashData([.. _salt, .. Encoding.UTF8.GetBytes(password)]);
}
