namespace Cluster.Tests.BmcSimulator;

/// <summary>What goes wrong. May be changed while the BMC runs; each fault is off by default and deterministic.</summary>
public sealed class BmcFaults
{
    /// <summary>Answers nothing.</summary>
    public bool Silent { get; set; }

    /// <summary>Accepts power down and leaves the power on.</summary>
    public bool StaysOn { get; set; }

    /// <summary>Ignores so many orders to power down (it says that it took them), then obeys.</summary>
    public int OffOrdersLost { get; set; }

    /// <summary>How long after the order the power really goes down.</summary>
    public TimeSpan OffTakes { get; set; }

    /// <summary>For how long it answers nothing once the power has gone down.</summary>
    public TimeSpan SilentAfterOff { get; set; }

    /// <summary>For how long after a change of power it refuses the opposite order as "not supported in the present state".</summary>
    public TimeSpan RefusesAfterChange { get; set; }

    /// <summary>Refuses so many orders in the same way, then obeys.</summary>
    public int OrdersRefused { get; set; }

    /// <summary>Loses every n-th packet that comes in; 0 loses none.</summary>
    public int LoseEveryRequest { get; set; }

    /// <summary>Loses every n-th answer, after acting on the request; 0 loses none.</summary>
    public int LoseEveryAnswer { get; set; }

    /// <summary>Sends each answer twice.</summary>
    public bool DuplicateAnswers { get; set; }

    /// <summary>Sends the three answers before this one again, ahead of each answer.</summary>
    public bool RepeatOldAnswers { get; set; }

    /// <summary>Holds each answer back for so long.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>Forgets a session after so many commands in it, without a word; 0 never.</summary>
    public int ForgetSessionAfter { get; set; }

    /// <summary>Answers so many chassis commands with "node busy".</summary>
    public int BusyAnswers { get; set; }

    /// <summary>Never answers a question for its inventory.</summary>
    public bool InventoryIsSilent { get; set; }

    /// <summary>Lets a user ask for more than it may in RAKP message 1, and refuses it only at Set Session Privilege Level.</summary>
    public bool ChecksPrivilegeLate { get; set; }

    /// <summary>Speaks IPMI 1.5 only: is silent to the set-up of a session of 2.0, and says so when asked.</summary>
    public bool OnlyOldSessions { get; set; }

    /// <summary>Lets nobody read the power at privilege level "user", against the specification.</summary>
    public bool UsersMayNotRead { get; set; }

    /// <summary>Puts a wrong proof into RAKP message 4.</summary>
    public bool ForgeSessionProof { get; set; }

    /// <summary>Falsifies the authentication code of each packet of a session.</summary>
    public bool ForgeIntegrity { get; set; }

    /// <summary>Answers Get Chassis Status with a single byte that reads as "off".</summary>
    public bool CutStatusShort { get; set; }

    /// <summary>Runs before each message of the set-up, with its payload type. No other packet is handled meanwhile.</summary>
    public Func<byte, Task>? BeforeSetup { get; set; }

    /// <summary>The status with which it refuses a cipher suite that it lacks; null for silence.</summary>
    public byte? SuiteRefusal { get; set; } = 0x11;

    /// <summary>Grants a session with suite 17 and then refuses RAKP message 1 with this status; 0 does not.</summary>
    public byte Suite17LoginRefusal { get; set; }

    /// <summary>Does not know Get Channel Cipher Suites.</summary>
    public bool ListsNoSuites { get; set; }

    /// <summary>Leaves tag and session number 0 in a RAKP message 2 that refuses, as OpenBMC does.</summary>
    public bool RefusesWithoutTag { get; set; }

    /// <summary>Refuses Open Session unless the privilege level is left to it.</summary>
    public bool NeedsHighestRole { get; set; }

    /// <summary>Knows a user only by a name that is padded to 16 bytes.</summary>
    public bool NeedsPaddedName { get; set; }

    /// <summary>Expects the proof in RAKP message 3 without the name-only bit of the role.</summary>
    public bool NeedsPlainRole { get; set; }

    /// <summary>States a payload length for RAKP message 2 that is one too large.</summary>
    public bool OverstatesRakp2 { get; set; }

    /// <summary>Appends a byte to the proof in RAKP message 2.</summary>
    public bool PadsRakp2 { get; set; }

    /// <summary>Gets the last checksum of each IPMI message wrong.</summary>
    public bool WrongChecksums { get; set; }
}
