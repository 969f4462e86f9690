using System.Text;

namespace Cluster.Fencing.PlugIns;

/// <summary>
/// What plug-ins write to standard error, or print: a line each for the daemon's log, without the secrets that they were given, and no more than a log can bear. All is read, so that
/// nobody waits for it.
/// </summary>
/// <param name="clean">Makes a line fit to be seen.</param>
/// <param name="log">Takes the lines.</param>
/// <param name="time">The clock.</param>
internal sealed class StandardError(Func<string, string> clean, LateLog log, TimeProvider time)
{
    private const int LongestLine = 4000;
    private const int MostAMinute = 60;
    private const int LastLines = 3;
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_breath = TimeSpan.FromMilliseconds(10);

    private readonly Queue<string> _last = new();
    private readonly StringBuilder _line = new();
    private long _minuteBegan = time.GetTimestamp();
    private int _told;
    private int _leftOut;

    /// <summary>The last lines, for who must explain an end. To be asked when <see cref="ReadAsync"/> has ended, or has been given up.</summary>
    public string Last
    {
        get
        {
            lock (_last)
            {
                return string.Join(' ', _last);
            }
        }
    }

    /// <summary>Reads to the end.</summary>
    public async Task ReadAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, Encoding.UTF8);
        var buffer = new char[16 * 1024];
        try
        {
            int count;
            while ((count = await reader.ReadAsync(buffer).ConfigureAwait(false)) > 0)
            {
                Take(buffer.AsSpan(0, count));
                if (_leftOut > 0)
                {
                    // Who prints without end is read no faster than this costs the daemon nothing.
                    await Task.Delay(s_breath, time).ConfigureAwait(false);
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The pipe was closed on our side while something that a plug-in had left behind still held its other end.
        }

        EndLine();
        EndMinute();
    }

    internal void Take(ReadOnlySpan<char> text)
    {
        foreach (var letter in text)
        {
            if (letter == '\n')
            {
                EndLine();
            }
            else if (_line.Length < LongestLine)
            {
                _line.Append(letter);
            }
        }
    }

    private void EndLine()
    {
        var line = clean(_line.ToString());
        _line.Clear();
        if (line.Length == 0)
        {
            return;
        }

        lock (_last)
        {
            _last.Enqueue(line);
            if (_last.Count > LastLines)
            {
                _last.Dequeue();
            }
        }

        if (time.GetElapsedTime(_minuteBegan) >= s_minute)
        {
            EndMinute();
        }

        if (_told < MostAMinute)
        {
            _told++;
            log.Tell(to => PlugInLog.Said(to, line));
        }
        else
        {
            _leftOut++;
        }
    }

    private void EndMinute()
    {
        if (_leftOut is var lines and > 0)
        {
            log.Tell(to => PlugInLog.LeftOut(to, lines));
        }

        (_minuteBegan, _told, _leftOut) = (time.GetTimestamp(), 0, 0);
    }
}
