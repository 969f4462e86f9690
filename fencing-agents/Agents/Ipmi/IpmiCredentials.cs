using System.Text;

namespace Cluster.Fencing.Ipmi;

/// <summary>The secrets of a login, read for each action.</summary>
/// <param name="Password">The user's password.</param>
/// <param name="BmcKey">The BMC key K_g; null when there is none.</param>
internal sealed record IpmiCredentials(byte[] Password, byte[]? BmcKey)
{
    private const int MaxBytes = 20;

    /// <exception cref="FenceConfigurationException">A secret cannot be read, or IPMI would cut it.</exception>
    public static IpmiCredentials Read(IpmiOptions options, ISecretSource secrets)
    {
        var password = Encoding.UTF8.GetBytes(secrets.Resolve(options.PasswordReference));
        if (password.Length > MaxBytes)
        {
            throw new FenceConfigurationException(
                $"The password for {options.Bmc} in 'password' is longer than the {MaxBytes} bytes of IPMI 2.0. "
                + "Choose a shorter one.");
        }

        var key = options.BmcKeyReference.Length > 0 ? Key(secrets.Resolve(options.BmcKeyReference), options) : [];

        // A key of zeros means that none is set (IPMI 2.0, section 13.31).
        return new IpmiCredentials(password, key.AsSpan().ContainsAnyExcept((byte)0) ? key : null);
    }

    private static byte[] Key(string text, IpmiOptions options)
    {
        // Digits that are too many to be text can only be hexadecimal, as ipmitool's -y takes them.
        var digits = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..]
            : text.Length > MaxBytes && text.All(char.IsAsciiHexDigit) ? text
            : null;
        var key = digits is null ? Encoding.UTF8.GetBytes(text)
            : digits.Length % 2 == 0 && digits.All(char.IsAsciiHexDigit) ? Convert.FromHexString(digits)
            : null;
        return key is { Length: <= MaxBytes } ? key : throw new FenceConfigurationException(
            $"The key for {options.Bmc} in 'bmcKey' is not valid. Write text of at most {MaxBytes} bytes, "
            + $"or 0x and at most {MaxBytes} pairs of hexadecimal digits.");
    }
}
