using System.Security.Cryptography;
using System.Text;

namespace Cluster.Tests.BmcSimulator;

/// <summary>The BMC's side of Open Session and RAKP (IPMI 2.0, sections 13.17 to 13.24).</summary>
internal sealed class BmcHandshake(BmcOptions options, BmcFaults faults, Dictionary<uint, BmcSession> sessions)
{
    private uint _nextId = 0x0200_0001;

    private byte[] Guid => options.GuidInSetup ? [.. options.Guid] : new byte[16];

    public byte[]? Answer(byte type, byte[] payload) => type switch
    {
        _ when faults.OnlyOldSessions => null,
        0x10 when payload.Length >= 32 => OpenSession(payload) is { } opened ? Setup(0x11, opened) : null,
        0x12 when payload.Length >= 28 => Setup(0x13, Rakp2(payload), faults.OverstatesRakp2 ? 1 : 0),
        0x14 when payload.Length >= 8 => Rakp4(payload) is { } message ? Setup(0x15, message) : null,
        _ => null,
    };

    private byte[]? OpenSession(byte[] request)
    {
        var consoleId = request[4..8];
        var suite = options.Suites.Select(id => new BmcCrypto(id)).FirstOrDefault(crypto =>
            request[12] == crypto.Authentication && request[20] == crypto.Integrity && request[28] == 1);
        if (suite is null)
        {
            return faults.SuiteRefusal is { } status ? [request[0], status, 0, 0, .. consoleId] : null;
        }

        if (faults.NeedsHighestRole && request[1] != 0)
        {
            return [request[0], 0x09, 0, 0, .. consoleId];
        }

        if (sessions.Count >= options.Slots)
        {
            return [request[0], 0x01, 0, 0, .. consoleId];
        }

        var id = BitConverter.GetBytes(_nextId);
        sessions[_nextId++] = new BmcSession(suite, consoleId, id);
        return [request[0], 0, request[1] == 0 ? (byte)4 : request[1], 0, .. consoleId, .. id, .. request[8..32]];
    }

    private byte[] Rakp2(byte[] request)
    {
        if (!sessions.TryGetValue(BitConverter.ToUInt32(request, 4), out var session))
        {
            return [request[0], 0x02, 0, 0, 0, 0, 0, 0];
        }

        byte[] Refuse(byte status) =>
            faults.RefusesWithoutTag ? [0, status, .. new byte[38]] : [request[0], status, 0, 0, .. session.ConsoleId];
        if (session.Crypto.Suite == 17 && faults.Suite17LoginRefusal != 0)
        {
            return Refuse(faults.Suite17LoginRefusal);
        }

        var name = Encoding.UTF8.GetString(request, 28, Math.Min(request[27], request.Length - 28));
        session.User = options.Users.FirstOrDefault(user => Name(user) == name);
        if (session.User is null)
        {
            return Refuse(0x0D);
        }

        session.Role = request[24];
        if (!faults.ChecksPrivilegeLate && (session.Role & 0x0F) > session.User.Privilege)
        {
            return Refuse(0x0A);
        }

        session.ConsoleRandom = request[8..24];
        session.Random = RandomNumberGenerator.GetBytes(16);
        var proof = session.Crypto.Mac(
            Key(session), session.ConsoleId, session.Id, session.ConsoleRandom, session.Random, Guid, RoleAndName(session));
        return [request[0], 0, 0, 0, .. session.ConsoleId, .. session.Random, .. Guid, .. proof, .. new byte[faults.PadsRakp2 ? 1 : 0]];
    }

    private byte[]? Rakp4(byte[] request)
    {
        if (request[1] != 0)
        {
            // Only a half-open session can be ended without its keys.
            if (sessions.GetValueOrDefault(BitConverter.ToUInt32(request, 4)) is { Active: false })
            {
                sessions.Remove(BitConverter.ToUInt32(request, 4));
            }

            return null;
        }

        if (!sessions.TryGetValue(BitConverter.ToUInt32(request, 4), out var session) || session.User is null)
        {
            return [request[0], 0x02, 0, 0, 0, 0, 0, 0];
        }

        var name = Encoding.UTF8.GetBytes(session.User.Name);
        var role = (byte)(faults.NeedsPlainRole ? session.Role & 0x0F : session.Role);
        var expected = session.Crypto.Mac(Key(session), session.Random, session.ConsoleId, [role, (byte)name.Length], name);
        if (!CryptographicOperations.FixedTimeEquals(expected, request.AsSpan(8)))
        {
            sessions.Remove(BitConverter.ToUInt32(request, 4));
            return [request[0], 0x0F, 0, 0, .. session.ConsoleId];
        }

        byte[] bmcKey = options.BmcKey.Count > 0 ? [.. options.BmcKey] : Key(session);
        var sessionKey = session.Crypto.Mac(bmcKey, session.ConsoleRandom, session.Random, RoleAndName(session));
        var proof = session.Crypto.Mac(sessionKey, session.ConsoleRandom, session.Id, Guid)[..session.Crypto.CutLength];
        if (faults.ForgeSessionProof)
        {
            proof[0] ^= 0xFF;
        }

        if (!session.Active)
        {
            session.Activate(sessionKey);
        }

        return [request[0], 0, 0, 0, .. session.ConsoleId, .. proof];
    }

    private static byte[] Key(BmcSession session) => Encoding.UTF8.GetBytes(session.User!.Password);

    private string Name(BmcUser user) => faults.NeedsPaddedName ? user.Name.PadRight(16, '\0') : user.Name;

    private byte[] RoleAndName(BmcSession session)
    {
        var name = Encoding.UTF8.GetBytes(Name(session.User!));
        return [session.Role, (byte)name.Length, .. name];
    }

    /// <summary>An RMCP+ packet outside a session. Payloads here are shorter than 256 bytes.</summary>
    public static byte[] Setup(byte type, byte[] payload, int overstated = 0) =>
        [0x06, 0x00, 0xFF, 0x07, 0x06, type, 0, 0, 0, 0, 0, 0, 0, 0, (byte)(payload.Length + overstated), 0, .. payload];
}
