using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Fencing.Driver;

/// <summary>
/// One trace for each fence operation, whichever nodes took part: its id follows from the cluster's name and the operation's number, so nothing has to be
/// sent along with orders.
/// </summary>
internal static class OperationTrace
{
    /// <summary>The source of all spans that belong to an operation.</summary>
    public const string SourceName = "Cluster.Operations";

    private static readonly ActivitySource s_source = new(SourceName);

    /// <summary>Whether anybody takes them.</summary>
    public static bool IsWanted => s_source.HasListeners();

    /// <summary>The id of an operation's trace.</summary>
    /// <param name="cluster">The cluster's name.</param>
    /// <param name="operation">The operation's number.</param>
    public static ActivityTraceId IdOf(string cluster, ulong operation)
    {
        byte[] name = Encoding.UTF8.GetBytes(cluster);
        byte[] text = new byte[name.Length + sizeof(ulong)];
        name.CopyTo(text, 0);
        BinaryPrimitives.WriteUInt64BigEndian(text.AsSpan(name.Length), operation);
        return ActivityTraceId.CreateFromBytes(SHA256.HashData(text).AsSpan(0, 16));
    }

    /// <summary>Begins a span of something that goes on now; null when nobody takes it. To be disposed at its end.</summary>
    public static Activity? Begin(string cluster, ulong operation, string name) =>
        IsWanted ? s_source.StartActivity(ActivityKind.Internal, In(cluster, operation), name: name) : null;

    /// <summary>Tells of something that is over.</summary>
    /// <param name="cluster">The cluster's name.</param>
    /// <param name="operation">The operation's number.</param>
    /// <param name="name">What happened.</param>
    /// <param name="from">When it began.</param>
    /// <param name="to">When it ended.</param>
    /// <param name="tags">More about it.</param>
    public static void Tell(string cluster, ulong operation, string name, DateTimeOffset from, DateTimeOffset to, params ReadOnlySpan<(string Key, object Value)> tags)
    {
        Activity? around = Activity.Current;
        using (Activity? span = s_source.StartActivity(name, ActivityKind.Internal, In(cluster, operation), tags: null, links: null, startTime: from))
        {
            foreach ((string key, object value) in tags)
            {
                span?.SetTag(key, value);
            }

            span?.SetEndTime(to.UtcDateTime);
        }

        Activity.Current = around;
    }

    private static ActivityContext In(string cluster, ulong operation) => new(IdOf(cluster, operation), default, ActivityTraceFlags.Recorded);
}
