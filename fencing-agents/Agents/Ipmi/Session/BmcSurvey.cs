using Cluster.Fencing.Ipmi.Commands;
using Cluster.Fencing.Ipmi.Rmcp;

namespace Cluster.Fencing.Ipmi.Session;

/// <summary>
/// What a BMC reports outside a session: whether it speaks IPMI 2.0, and its cipher suites. These questions take no session slot,
/// so they are what is repeated while Open Session has no answer. The answers are not authenticated, and never lead to
/// a suite that the device does not allow.
/// </summary>
internal sealed class BmcSurvey(IpmiOptions options)
{
    private readonly List<byte> _records = [];
    private bool _hasCapabilities;
    private byte _step;

    /// <summary>Whether nothing is left to ask.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The cipher suites that the BMC lists; empty while that is not known.</summary>
    public IReadOnlyList<int> Suites { get; private set; } = [];

    private IpmiRequest Request => _hasCapabilities
        ? ChannelCipherSuites.Request(_records.Count / ChannelCipherSuites.PageLength)
        : ChannelCapabilities.Request(options.Privilege);

    /// <summary>The next question; null when there is none.</summary>
    public byte[]? Question()
    {
        var message = IpmiMessage.Encode(Request, _step);
        return IsDone ? null
            : _hasCapabilities ? SetupPacket.Encode(PayloadType.Ipmi, message)
            : SessionlessPacket.Encode(message);
    }

    /// <summary>Notes the answer to the question; false for any other packet.</summary>
    /// <exception cref="IpmiException">The BMC has no IPMI 2.0.</exception>
    public bool Take(byte[] packet)
    {
        if (IsDone
            || !(SessionlessPacket.TryDecode(packet, out var message)
                || SetupPacket.TryDecode(packet, PayloadType.Ipmi, out message))
            || IpmiMessage.Decode(message, checksums: false) is not { } answer
            || !answer.Answers(Request, _step))
        {
            return false;
        }

        _step++;
        if (!_hasCapabilities)
        {
            ChannelCapabilities.Check(answer, options);
            _hasCapabilities = true;
            return true;
        }

        var page = ChannelCipherSuites.Page(answer);
        _records.AddRange(page);
        IsDone = page.Length != ChannelCipherSuites.PageLength || _step > ChannelCipherSuites.MaxPages;
        Suites = IsDone ? ChannelCipherSuites.Ids(_records) : [];
        return true;
    }
}
