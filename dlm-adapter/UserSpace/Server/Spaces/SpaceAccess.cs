using System.Globalization;
using Cluster.Linux;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Who may use a lock space at this lockd.</summary>
internal sealed class SpaceAccess
{
    private const string RemotePrefix = "cert:";
    private const int MaxBufferBytes = 16 * 1024 * 1024;

    private readonly Predicate<ClientAccount>[] _rules;

    /// <summary>Reads the value of <c>allow=</c>. Names are looked up now, so that no client waits for that.</summary>
    /// <exception cref="FormatException">A user or group is unknown.</exception>
    public SpaceAccess(string list) => _rules = [.. list.Split('+').Select(RuleOf)];

    /// <summary>The last list that matches the lock space decides. Without one, every client may use it.</summary>
    public static bool Allows(LockdSettings settings, string space, ClientAccount account) =>
        settings.Overrides.LastOrDefault(each => each.Access is not null && SpaceNames.Matches(each.Pattern, space))
            is not { Access: { } access }
        || Array.Exists(access._rules, rule => rule(account));

    private static Predicate<ClientAccount> RuleOf(string word)
    {
        if (word == "*")
        {
            return _ => true;
        }

        if (word.StartsWith(RemotePrefix, StringComparison.Ordinal))
        {
            string end = $"/{GrpcCertificates.Role}/{word[RemotePrefix.Length..]}"; // of the URI in its certificate
            return account => account.RemoteName?.EndsWith(end, StringComparison.Ordinal) == true;
        }

        bool isGroup = word.StartsWith('@');
        uint id = IdOf(isGroup ? word[1..] : word, isGroup) ?? throw new FormatException(
            $"'{word}' is unknown on this machine; write USER, @GROUP or cert:NAME with '+' between them, or use numbers");
        return account => account.RemoteName is null && (isGroup ? account.Groups.Contains(id) : account.User == id);
    }

    private static unsafe uint? IdOf(string name, bool isGroup)
    {
        if (uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out uint id))
        {
            return id;
        }

        for (int bytes = 1024; bytes <= MaxBufferBytes; bytes *= 4)
        {
            fixed (byte* buffer = new byte[bytes])
            {
                Libc.NameEntry entry;
                int error = isGroup
                    ? Libc.getgrnam_r(name, &entry, buffer, (nuint)bytes, out nint found)
                    : Libc.getpwnam_r(name, &entry, buffer, (nuint)bytes, out found);
                if (error != Libc.ERANGE)
                {
                    return found == 0 ? null : entry.Id;
                }
            }
        }

        return null;
    }
}
