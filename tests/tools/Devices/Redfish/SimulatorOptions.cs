using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>How a simulated service is set up.</summary>
public sealed record SimulatorOptions
{
    /// <summary>The address it listens at.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>Its TCP port there; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>Its certificate with key; null for HTTP without TLS.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The only cipher suite that it knows, with TLS 1.2; null for the system's.</summary>
    public TlsCipherSuite? CipherSuite { get; init; }

    /// <summary>Awaited before it answers the first message of a connection.</summary>
    public Func<CancellationToken, Task>? BeforeHandshake { get; init; }

    /// <summary>Its accounts.</summary>
    public required IReadOnlyList<RedfishUser> Users { get; init; }

    /// <summary>The machines behind it.</summary>
    public required IReadOnlyList<SimulatedSystem> Systems { get; init; }

    /// <summary>For how many sessions it has room.</summary>
    public int MostSessions { get; init; } = 8;

    /// <summary>After how many wrong passwords in a row an account is locked; 0 never.</summary>
    public int LockoutThreshold { get; init; }

    /// <summary>For how long.</summary>
    public TimeSpan LockoutDuration { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Whether accounts are at numbered slots instead of under their names.</summary>
    public bool NumbersAccounts { get; init; }
}
