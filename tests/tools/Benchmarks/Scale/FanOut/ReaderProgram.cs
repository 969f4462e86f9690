using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>
/// <c>cluster-bench fan-out-readers SOCKET AFTER COUNT FILE</c>: many readers in a process of their own, on one thread. Says "ready" when all streams have begun;
/// when its input ends it writes down when each reader had each event, and ends.
/// </summary>
internal static class ReaderProgram
{
    /// <summary>What says on standard output that all streams have begun.</summary>
    public const string Ready = "ready";

    private const ulong OtherDescriptors = 200;
    private const int AtOnce = 512;
    private const int LookUpMs = 100;

    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string socket, string after, string count, string file)
    {
        int readers = int.Parse(count, CultureInfo.InvariantCulture);
        DescriptorLimit.Require((ulong)readers + OtherDescriptors);
        SseReader[] all = [.. Enumerable.Range(0, readers).Select(_ => Connect(socket, after))];
        try
        {
            using ReadySet ready = new(AtOnce);
            for (int i = 0; i < all.Length; i++)
            {
                ready.Watch(all[i].Socket, i);
            }

            Console.Out.WriteLine(Ready);
            Listen(all, ready);
            Write(all, file);
            return 0;
        }
        finally
        {
            Array.ForEach(all, reader => reader.Dispose());
        }
    }

    private static void Listen(SseReader[] all, ReadySet ready)
    {
        bool over = false;
        Thread ending = new(() =>
        {
            while (Console.In.ReadLine() is not null)
            {
                // Only the end counts.
            }

            Volatile.Write(ref over, true);
        })
        {
            IsBackground = true,
        };
        ending.Start();
        byte[] buffer = new byte[64 * 1024];
        while (!Volatile.Read(ref over))
        {
            int found = ready.Wait(LookUpMs);
            for (int i = 0; i < found; i++)
            {
                SseReader reader = all[ready.Number(i)];
                int got = ReadySet.Receive(reader.Socket, buffer);
                if (got == 0)
                {
                    throw new IOException("the daemon ended a stream");
                }

                reader.Take(buffer.AsSpan(0, Math.Max(0, got)), Stopwatch.GetTimestamp());
            }
        }
    }

    private static SseReader Connect(string path, string after)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            socket.Send(Encoding.ASCII.GetBytes($"GET /v1/events?after={after} HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n"));
            byte[] buffer = new byte[4096];
            int read = socket.Receive(buffer);
            string head = Encoding.ASCII.GetString(buffer, 0, read);
            if (!head.StartsWith("HTTP/1.1 200", StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"the daemon refused a subscriber: {head.Split('\r')[0]}");
            }

            SseReader reader = new(socket);
            reader.Take(buffer.AsSpan(0, read), Stopwatch.GetTimestamp());
            return reader;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Write(SseReader[] all, string file)
    {
        using BinaryWriter writer = new(File.Create(file));
        writer.Write(all.Length);
        foreach (SseReader reader in all)
        {
            writer.Write(reader.Downs);
            writer.Write(reader.Heard.Count);
            reader.Heard.ForEach(writer.Write);
        }
    }
}
