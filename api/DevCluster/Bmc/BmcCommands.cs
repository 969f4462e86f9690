using System.Diagnostics;

namespace Cluster.Tests.BmcSimulator;

/// <summary>Carries out the commands of IPMI messages and writes the answers.</summary>
internal sealed class BmcCommands(BmcOptions options, BmcFaults faults, Dictionary<uint, BmcSession> sessions)
{
    /// <summary>The network function of the inventory's commands.</summary>
    public const int Storage = 0x0A;

    private const int Operator = 3;
    private const byte NoPrivilege = 0xD4;
    private const byte NotInThisState = 0xD5;
    private const byte NoSuchCommand = 0xC1;
    private const byte OutOfRange = 0xC9;
    private const byte Unspecified = 0xFF;

    private readonly Lock _lock = new();
    private readonly List<byte> _controls = [];
    private long _offAt;
    private (bool IsOn, long At)? _change;

    /// <summary>Whether it is restarting, as some do when their host loses power.</summary>
    public bool IsSilent => _change is (false, var at) && Stopwatch.GetElapsedTime(at) < faults.SilentAfterOff;

    /// <summary>The power as the BMC tells it.</summary>
    public bool PowerIsOn()
    {
        Advance();
        return options.Power.IsOn();
    }

    /// <summary>Carries out an order to power down whose time has come.</summary>
    public void Advance()
    {
        if (_offAt != 0 && Stopwatch.GetTimestamp() >= _offAt)
        {
            Switch(on: false);
        }
    }

    private void Switch(bool on)
    {
        (_offAt, _change) = (0, (on, Stopwatch.GetTimestamp()));
        options.Power.Set(on);
    }

    /// <summary>The chassis controls that were accepted, in order.</summary>
    public byte[] Controls()
    {
        lock (_lock)
        {
            return [.. _controls];
        }
    }

    /// <summary>The answer to a message; null for one that is damaged. <paramref name="session"/> is null outside a session.</summary>
    public byte[]? Answer(byte[] message, BmcSession? session)
    {
        if (message.Length < 7 || Sum(message[..3]) != 0 || Sum(message[3..]) != 0)
        {
            return null;
        }

        var function = message[1] >> 2;
        var (code, data) = RunGuarded((function, message[5]), message[6..^1], session);
        byte[] head = [message[3], (byte)((function + 1) << 2), 0];
        head[2] = (byte)-Sum(head);
        byte[] tail = [message[0], message[4], message[5], code, .. data, 0];
        tail[^1] = (byte)(-Sum(tail) + (faults.WrongChecksums ? 1 : 0));
        return [.. head, .. tail];
    }

    private (byte Code, byte[] Data) RunGuarded((int Function, byte Command) command, byte[] data, BmcSession? session)
    {
        try
        {
            return Run(command, data, session);
        }
        catch (InvalidOperationException error)
        {
            Console.Error.WriteLine($"The power switch failed: {error.Message}");
            return (Unspecified, []);
        }
    }

    private (byte Code, byte[] Data) Run((int Function, byte Command) command, byte[] data, BmcSession? session) => command switch
    {
        (0x06, 0x38) => (0, faults.OnlyOldSessions ? [0x01, 0x04, 0x04, 0, 0, 0, 0, 0] : [0x01, 0x80, 0x04, 0x02, 0, 0, 0, 0]),
        (0x06, 0x54) when data.Length == 3 && !faults.ListsNoSuites => (0, [0x01, .. SuiteRecords(data[2] & 0x3F)]),
        _ when session is null => (NoPrivilege, []),
        (0x06, 0x01) => (0, [0x20, 0x01, 0x09, 0x08, 0x02, 0x9F, 0x91, 0x12, 0x00, 0x02, 0x0F]),
        (0x06, 0x37) => (0, [.. options.Guid]),
        (Storage, 0x10) when data is [0] && options.Inventory.Count > 0 =>
            (0, [(byte)options.Inventory.Count, (byte)(options.Inventory.Count >> 8), 0]),
        (Storage, 0x11) when data is [0, _, _, _] => ReadInventory(data[1] | (data[2] << 8), data[3]),
        (0x06, 0x3B) when data.Length == 1 => SetPrivilege(data[0], session),
        (0x06, 0x3C) when data.Length == 4 => sessions.Remove(BitConverter.ToUInt32(data)) ? ((byte)0, []) : ((byte)0x87, []),
        (0x00, 0x01 or 0x02) when faults.BusyAnswers > 0 => Busy(),
        (0x00, 0x01) when faults.UsersMayNotRead && session.Privilege < Operator => (NoPrivilege, []),
        (0x00, 0x01) => (0, faults.CutStatusShort ? [0x00] : [(byte)(PowerIsOn() ? 0x01 : 0x00), 0x00, 0x00]),
        (0x00, 0x02) when data.Length == 1 => Control(data[0], session),
        _ => (NoSuchCommand, []),
    };

    // Suites 0, 1 and 2 are listed as most BMCs list them, and never granted.
    private IEnumerable<byte> SuiteRecords(int page)
    {
        byte[] weak = [0xC0, 0, 0x00, 0x40, 0x80, 0xC0, 1, 0x01, 0x40, 0x80, 0xC0, 2, 0x01, 0x41, 0x80];
        var strong = options.Suites.Select(id => new BmcCrypto(id))
            .SelectMany(suite => new byte[] { 0xC0, (byte)suite.Suite, suite.Authentication, (byte)(0x40 | suite.Integrity), 0x81 });
        return weak.Concat(strong).Skip(page * 16).Take(16);
    }

    private (byte, byte[]) ReadInventory(int offset, int count)
    {
        byte[] bytes = [.. options.Inventory.Skip(offset).Take(count)];
        return offset >= options.Inventory.Count ? (OutOfRange, []) : (0, [(byte)bytes.Length, .. bytes]);
    }

    private (byte, byte[]) Busy()
    {
        faults.BusyAnswers--;
        return (0xC0, []);
    }

    private static (byte, byte[]) SetPrivilege(byte level, BmcSession session)
    {
        if (level > session.User!.Privilege)
        {
            return (0x80, []);
        }

        session.Privilege = level == 0 ? session.Privilege : level;
        return (0, [(byte)session.Privilege]);
    }

    private (byte, byte[]) Control(byte control, BmcSession session)
    {
        if (session.Privilege < Operator)
        {
            return (NoPrivilege, []);
        }

        if (control > 1)
        {
            return (0xCC, []);
        }

        bool isTooSoon = _change is var (isOn, at) && isOn != (control == 1) && Stopwatch.GetElapsedTime(at) < faults.RefusesAfterChange;
        if (isTooSoon || faults.OrdersRefused > 0)
        {
            faults.OrdersRefused -= isTooSoon ? 0 : 1;
            return (NotInThisState, []);
        }

        lock (_lock)
        {
            _controls.Add(control);
        }

        if (control == 1)
        {
            Switch(on: true);
        }
        else if (faults.OffOrdersLost > 0)
        {
            faults.OffOrdersLost--;
        }
        else if (!faults.StaysOn && _offAt == 0)
        {
            _offAt = Stopwatch.GetTimestamp() + (long)(faults.OffTakes.TotalSeconds * Stopwatch.Frequency);
            PowerIsOn();
        }

        return (0, []);
    }

    private static byte Sum(byte[] bytes) => (byte)bytes.Sum(value => value);
}
