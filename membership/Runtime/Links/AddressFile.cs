using System.Net;
using Cluster.Transport;

namespace Cluster.Runtime.Links;

/// <summary>
/// The name cache in the data folder, so that a daemon that restarts needs no name server. Each line has a name and its
/// addresses. What can't be read is looked up, like any new name.
/// </summary>
internal sealed class AddressFile(string directory, NameCache names)
{
    private readonly string _path = Path.Combine(directory, "addresses");
    private string _saved = "";

    public void Load()
    {
        try
        {
            foreach (string line in File.Exists(_path) ? BoundedFile.ReadLines(_path, FileLimit.Record) : [])
            {
                if (line.Split(' ') is [var host, .. var addresses] && addresses.All(text => IPAddress.TryParse(text, out _)))
                {
                    names.Restore(host, Array.ConvertAll(addresses, IPAddress.Parse));
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next lookup that succeeds replaces it.
        }
    }

    /// <exception cref="IOException">It can't be written.</exception>
    public void Save()
    {
        string text = string.Concat(
            from name in names.Status
            where name.Addresses.Count > 0
            select $"{name.Host} {string.Join(' ', name.Addresses)}\n");
        if (text != _saved)
        {
            DataDirectory.WriteDurably(_path, text);
            _saved = text;
        }
    }
}
