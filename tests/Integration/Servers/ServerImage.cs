using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Integration.Tests.Servers;

/// <summary>A disk of <c>server-image.sh</c>, and the kernel that boots it.</summary>
internal sealed record ServerImage(string Name, string Kernel)
{
    public static ServerImage Debian12 { get; } = new("server", "6.1");

    public static ServerImage Debian13 { get; } = new("server-13", "6.12");

    public string Folder => Path.Combine(GuestImage.Folder, Name);

    /// <summary>Null if the guests can boot; else what is missing, and how to get it.</summary>
    public string? Missing => GuestImage.Missing(Kernel)
        ?? (File.Exists($"{Folder}.stamp") ? null : $"{Folder} lacks the servers' image; './cluster guests' builds it, as root");
}
