using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Fencing.PlugIns.Protocol;

namespace Cluster.Fencing.PlugIns.Tests;

/// <summary>Everything that the plug-in contract can say goes over the pipe and arrives as it was.</summary>
public sealed class ProtocolTests
{
    private static readonly Dictionary<string, string> s_words = new() { ["one"] = "1", ["two"] = "zwei \"\n" };
    private static readonly SelfFencing s_guard = new(ulong.MaxValue, TimeSpan.FromTicks(10_000_001), TimeSpan.FromSeconds(2), 1.05)
    {
        LeaseExpiredFor = TimeSpan.FromSeconds(5),
    };
    private static readonly FenceNode s_node = new("n2") { Labels = s_words, Identities = ["4c4c4544", "SERIAL"], SelfFencing = s_guard };
    private static readonly FenceParameter s_parameter =
        new("port", true, true, "80", "A port.") { Type = FenceParameterType.Choice, Choices = ["80", "81"], ReplacedBy = "socket", Deprecated = true, IgnoresCase = true };

    private static readonly FenceDevice s_device = new("pdu", "acme", ["n1", "n2"], s_words, 3)
    {
        TargetPattern = "n.*",
        TargetLabels = s_words,
        TargetsListedByDevice = true,
        Plugs = new Dictionary<string, IReadOnlyList<string>> { ["n1"] = ["A1", "B1"] },
        OffTimeout = TimeSpan.FromMilliseconds(1),
        OnTimeout = TimeSpan.FromSeconds(2),
        StatusTimeout = TimeSpan.FromSeconds(3),
        Tries = 4,
        Concurrency = 5,
        DelayBase = TimeSpan.FromSeconds(6),
        DelayMax = TimeSpan.FromSeconds(7),
        ProbeEvery = TimeSpan.FromDays(8),
        Disabled = true,
        Version = 9,
    };

    private static readonly HostOrder[] s_orders =
    [
        new LoadOrder(1, 1, "/plug-ins"),
        new DescribeOrder(2, "acme", s_device),
        new MakeOrder(3, 7, "acme", s_device),
        new ExecuteOrder(4, 7, new FenceRequest("n1", FenceAction.Status, TimeSpan.FromTicks(1))
        {
            Plugs = ["A1", "B1"],
            SelfFencing = s_guard,
            Machine = new KnownMachine(["4c4c4544"], "a BMC", [s_node]),
        }),
        new ProbeOrder(5, 7, new ProbeRequest("n1", TimeSpan.FromSeconds(1)) { Plugs = ["A1"], KnownIdentities = ["4c4c4544"], SelfFencing = s_guard, OffWithin = TimeSpan.FromSeconds(20) }),
        new ListOrder(6, 7, TimeSpan.FromSeconds(1)),
        new DisposeOrder(7, 7),
        new CancelOrder(8),
        new SecretOrder(9, "s3cret", "none"),
    ];

    private static readonly HostReply[] s_replies =
    [
        new LoadedReply(1, 1, [new PlugInCard("acme", [s_parameter], true, FenceAgentKind.Human)]),
        new DescribedReply(2, new FenceAgentDescription("acme", "Sockets.", FenceAgentKind.Fabric, [FenceAction.On, FenceAction.Monitor], [s_parameter])
        {
            CanList = true,
            UnfencesAtJoin = true,
            OnRunsOnTarget = true,
            AcceptsOtherParameters = true,
            OffMustFinish = true, IsPassive = true, AlreadyOff = AlreadyOff.Cycle,
            OffTime = new FenceActionTime(TimeSpan.FromSeconds(22), TimeSpan.FromSeconds(31), "a delay"),
            OnTime = new FenceActionTime(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3), "a wait"),
            SwitchedByTarget = new Dictionary<string, IReadOnlyList<string>> { ["n1"] = ["A1"] },
        }),
        new DoneReply(3),
        new ExecutedReply(4, new FenceResult(true, FenceEvidence.SelfFenced, PowerState.Off, FenceFailure.WrongTarget, "done")
        {
            HasSupplyOff = true,
            IsOffUnfinished = true,
        }),
        new ProbedReply(5, new FenceProbe(ProbeVerdict.Good, ProbeVerdict.Bad, ProbeVerdict.Good, ProbeVerdict.Bad, PowerState.On, "seen", FenceFailure.Privilege, "why")
        {
            HasSupplyOff = true,
        }),
        new ListedReply(6, new FenceTargetList([new FenceTarget("A1", "n1", PowerState.Off)], FenceFailure.Unreachable, "why")),
        new MisconfiguredReply(7, "why"),
        new CancelledReply(8),
        new BrokenReply(9, "IOException"),
        new SecretReply(10, 7, "file:secret"),
    ];

    [Fact]
    public void Every_message_arrives_with_every_field()
    {
        AssertAllArrive([.. s_orders.Select(order => order with { Trace = "00-1", TraceState = "a=b" })], PlugInJson.Default.HostOrder);
        AssertAllArrive(s_replies, PlugInJson.Default.HostReply);
    }

    [Theory]
    [InlineData(new byte[] { 255, 255, 255, 255 })]
    [InlineData(new byte[] { 255, 255, 255, 127 })]
    [InlineData(new byte[] { 2, 0, 0, 0, (byte)'{', (byte)'}' })]
    [InlineData(new byte[] { 4, 0, 0, 0, (byte)'n', (byte)'u', (byte)'l', (byte)'l' })]
    [InlineData(new byte[] { 1, 0, 0, 0, 0 })]
    public void What_is_no_message_is_refused(byte[] sent) =>
        Assert.Throws<InvalidDataException>(() => Frame.Read(new MemoryStream(sent), PlugInJson.Default.HostReply));

    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 9, 0 })]
    [InlineData(new byte[] { 9, 0, 0, 0, (byte)'{' })]
    public void A_message_that_was_cut_off_is_the_end(byte[] sent) => Assert.Null(Frame.Read(new MemoryStream(sent), PlugInJson.Default.HostReply));

    [Fact]
    public void What_must_be_there_is_there_and_what_is_too_long_stays_behind()
    {
        Assert.Throws<JsonException>(() => Frame.Of(new ExecutedReply(1, FenceResult.ObservedOff(null!)), PlugInJson.Default.HostReply));
        Assert.Throws<InvalidDataException>(() => Frame.Of(new ExecutedReply(1, FenceResult.ObservedOff(new string('x', Frame.LongestBytes))), PlugInJson.Default.HostReply));
    }

    [Fact]
    public void A_secret_is_in_no_text_of_its_message() => Assert.DoesNotContain("s3cret", new SecretOrder(1, "s3cret", null).ToString(), StringComparison.Ordinal);

    private static void AssertAllArrive<T>(T[] messages, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type)
        where T : class
    {
        Assert.Equal(typeof(T).GetCustomAttributes<JsonDerivedTypeAttribute>().Select(known => known.DerivedType), messages.Select(message => message.GetType()));
        foreach (T message in messages)
        {
            AssertSaysAll(message, message.GetType().Name);
            T? arrived = Frame.Read(new MemoryStream(Frame.Of(message, type)), type);

            // By another serializer than the one that is tried.
            Assert.Equal(JsonSerializer.Serialize<object>(message), JsonSerializer.Serialize<object?>(arrived));
        }
    }

    /// <summary>A field that has its default here could be lost without anybody seeing it: new fields of the contract are to be added to the examples.</summary>
    private static void AssertSaysAll(object? value, string where)
    {
        Assert.True(value is not (null or "" or false or ICollection { Count: 0 }), $"{where} says nothing");
        switch (value)
        {
            case string or bool or double:
                break;
            case ValueType plain:
                Assert.False(plain.Equals(Activator.CreateInstance(plain.GetType())), $"{where} has its default");
                break;
            case IEnumerable many:
                foreach (object? one in many)
                {
                    if (one is not ValueType)
                    {
                        AssertSaysAll(one, where);
                    }
                }

                break;
            default:
                foreach (PropertyInfo property in value!.GetType().GetProperties().Where(property => property.CanWrite))
                {
                    AssertSaysAll(property.GetValue(value), $"{where}.{property.Name}");
                }

                break;
        }
    }
}
