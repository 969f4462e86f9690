using System.Net.Security;

namespace Cluster.Fencing.Redfish.Http;

/// <summary>The TLS cipher suites for old BMCs, and the explanation of a handshake that failed.</summary>
internal static class CipherSuites
{
    // Strongest first, so a BMC that knows a modern suite still gets it. No RC4, 3DES, export or anonymous suites.
    private static readonly TlsCipherSuite[] s_legacy =
    [
        TlsCipherSuite.TLS_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA,
        TlsCipherSuite.TLS_RSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_RSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_RSA_WITH_AES_256_CBC_SHA256,
        TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_RSA_WITH_AES_256_CBC_SHA,
        TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA,

        // Last: old firmware often has a group too small for OpenSSL, which ends the handshake although RSA would work.
        TlsCipherSuite.TLS_DHE_RSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_DHE_RSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_DHE_RSA_WITH_AES_256_CBC_SHA256,
        TlsCipherSuite.TLS_DHE_RSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_DHE_RSA_WITH_AES_256_CBC_SHA,
        TlsCipherSuite.TLS_DHE_RSA_WITH_AES_128_CBC_SHA,
    ];

    // OpenSSL's texts for the alerts by which a server rejects every suite.
    private static readonly string[] s_noCommonSuite = ["alert handshake failure", "alert insufficient security"];

    /// <summary>What <c>ciphers: legacy</c> offers; null where the platform lets no program choose.</summary>
    public static CipherSuitesPolicy? Legacy() => OperatingSystem.IsLinux() ? new CipherSuitesPolicy(s_legacy) : null;

    /// <summary>Explains a handshake that failed for another reason than the certificate.</summary>
    public static RedfishException Explain(Exception error, RedfishOptions options)
    {
        var reason = error.GetBaseException().Message.Split(':')[^1].Trim().TrimEnd('.');
        var remedy = options.HasLegacyCiphers
            ? "The legacy cipher suites (AES with RSA, DHE or ECDHE key exchange) were offered too: update the BMC's firmware."
            : "Only the system's default cipher suites were offered. If the BMC has only RSA key exchange (TLS_RSA_WITH_AES_*) "
                + "or only CBC suites (TLS_ECDHE_*_WITH_AES_*_CBC_*), set the parameter ciphers=legacy, or update its firmware.";

        // Some firmware closes the connection instead of sending an alert, and so does a BMC that is restarting.
        return s_noCommonSuite.Any(alert => reason.Contains(alert, StringComparison.OrdinalIgnoreCase))
            ? new RedfishException(
                FenceFailure.Configuration, Recovery.None,
                $"{options.Bmc} refused the TLS handshake: no common cipher suite ({reason}). {remedy}")
            : new RedfishException(
                FenceFailure.Device, Recovery.Repeat,
                $"{options.Bmc} did not complete the TLS handshake ({reason}). "
                    + $"Check that it serves HTTPS (TLS 1.2 or newer) at this port. {remedy}");
    }
}
