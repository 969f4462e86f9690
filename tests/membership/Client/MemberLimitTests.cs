using System.Globalization;
using System.Reflection;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Processes;

namespace Cluster.Client.Tests;

/// <summary>Members in other languages know the limits only from member.proto.</summary>
public sealed class MemberLimitTests
{
    [Fact]
    public void The_limits_of_the_protocol_are_those_of_the_code()
    {
        Dictionary<string, int> code = new()
        {
            ["Unspecified"] = 0,
            ["ClientMessageBytes"] = MemberFrames.MaxClientBytes,
            ["DaemonMessageBytes"] = MemberFrames.MaxServerBytes,
            ["HelloTimeoutMs"] = Read(typeof(MemberHandshake), "s_helloPatience"),
            ["GroupNameChars"] = Read(typeof(GroupTable), "NameLimit"),
            ["EndpointChars"] = Read(typeof(MemberRequests), "MaxEndpointLength"),
            ["FingerprintChars"] = Read(typeof(MemberRequests), "MaxFingerprintLength"),
            ["AdmissionChars"] = Read(typeof(MemberRequests), "MaxAdmissionLength"),
            ["GraceMs"] = Read(typeof(MemberSession.Stay), "MaxGraceMs"),
            ["ReportedMembers"] = Read(typeof(MemberRequests), "MaxReported"),
            ["ReportTimeoutMs"] = Read(typeof(MemberWatch), "HungAfter"),
            ["HoldersPerMember"] = Read(typeof(HolderTable<Holder>), "MaxPerMember"),
        };

        Assert.Equal(code, Enum.GetNames<Limit>().ToDictionary(name => name, name => (int)Enum.Parse<Limit>(name)));
    }

    private static int Read(Type type, string field) =>
        type.GetField(field, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)!.GetValue(null) switch
        {
            TimeSpan span => (int)span.TotalMilliseconds,
            var number => Convert.ToInt32(number, CultureInfo.InvariantCulture),
        };
}
