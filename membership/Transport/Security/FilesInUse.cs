using System.Security.Cryptography;

namespace Cluster.Transport.Security;

/// <summary>
/// What was made of certificates and keys in files, made anew when their text has changed. Files that can't be used, perhaps because only one of them has been replaced yet, change nothing; when
/// that lasts, it is told, once. Safe for use by many threads.
/// </summary>
/// <remarks>Texts are compared, not times: a link that now leads to another folder shows no new time.</remarks>
/// <typeparam name="T">What is made of them.</typeparam>
public sealed class FilesInUse<T>
{
    private const UnixFileMode TooOpen = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.GroupWrite;

    private static readonly TimeSpan s_lookAgainAfter = TimeSpan.FromSeconds(1);

    private readonly IReadOnlyList<string> _files;
    private readonly string? _key;
    private readonly Func<IReadOnlyList<string>, T> _make;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private string[] _texts;
    private T _made;
    private string? _trouble;
    private bool _isTold;
    private long _lookedAt;

    /// <param name="files">The files' paths.</param>
    /// <param name="make">Makes it of their texts.</param>
    /// <param name="key">Which of the files holds a key: it is refused when others can read it.</param>
    /// <param name="time">Clock; the system's when null.</param>
    /// <exception cref="CertificateException">They can't be used.</exception>
    public FilesInUse(IReadOnlyList<string> files, Func<IReadOnlyList<string>, T> make, string? key = null, TimeProvider? time = null)
    {
        (_files, _make, _key, _time) = (files, make, key, time ?? TimeProvider.System);
        _texts = Read();
        _made = Make(_texts);
        _lookedAt = _time.GetTimestamp();
    }

    /// <summary>Told that changed files are in use (null), or why they are not. Must be cheap.</summary>
    public Action<string?>? Changed { get; set; }

    /// <summary>What the files say now, or said when they could last be used. Looks at most once a second.</summary>
    public T Current => NoOlderThan(s_lookAgainAfter);

    /// <summary>Looks at the files now.</summary>
    public void Refresh() => NoOlderThan(TimeSpan.Zero);

    private T NoOlderThan(TimeSpan age)
    {
        T current;
        string? trouble = null;
        bool isNews;
        lock (_gate)
        {
            isNews = _time.GetElapsedTime(_lookedAt) >= age && LookAgain(out trouble);
            current = _made;
        }

        if (isNews)
        {
            Changed?.Invoke(trouble);
        }

        return current;
    }

    /// <returns>Whether there is something to tell.</returns>
    private bool LookAgain(out string? trouble)
    {
        _lookedAt = _time.GetTimestamp();
        trouble = null;
        try
        {
            string[] texts = Read();
            bool areOthers = !texts.AsSpan().SequenceEqual(_texts);
            if (areOthers)
            {
                (_made, _texts) = (Make(texts), texts);
            }

            (_trouble, _isTold) = (null, false);
            return areOthers;
        }
        catch (CertificateException error)
        {
            // The first time it may be that not all of them have been replaced yet.
            bool lasts = !_isTold && error.Message == _trouble;
            _isTold |= lasts;
            trouble = _trouble = error.Message;
            return lasts;
        }
    }

    private T Make(string[] texts)
    {
        try
        {
            return _make(texts);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new CertificateException(error.Message, error);
        }
    }

    private string[] Read() => [.. _files.Select(path => Read(path, isKey: path == _key))];

    private static string Read(string path, bool isKey)
    {
        try
        {
            // Mode and content come from one open file, so that it can't be exchanged between the check and the reading.
            string text = BoundedFile.ReadText(path, FileLimit.Certificate, out UnixFileMode mode);
            if (isKey && (mode & TooOpen) != 0)
            {
                throw new CertificateException(
                    $"the key {path} may be read by others, or written by its group or others; run chmod 600 on it, and issue a new one if others had access");
            }

            return text;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CertificateException($"{path} can't be read: {e.Message}", e);
        }
    }
}
