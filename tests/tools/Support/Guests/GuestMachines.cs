using System.Net;
using System.Net.Sockets;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>The guests as a <see cref="LocalCluster"/>'s machines, with the sockets to which each QEMU connects.</summary>
internal sealed class GuestMachines : INodeMachines, IDisposable
{
    private readonly List<Socket> _listeners = [];

    public GuestMachines(GuestClusterOptions options)
    {
        Files = new GuestFiles(options);
        Network = new GuestNetwork(options.Kernels.Count);
        Nodes =
        [
            .. Enumerable.Range(1, options.Kernels.Count).Select(id =>
                new NodeDefinition(id, $"n{id}", Path.Combine(options.Folder, $"n{id}"), 7100, FreePorts.Take(), 7300, 7400)
                {
                    Hosts = [GuestNetwork.AddressOf(id)],
                }),
        ];
        Guests = [.. Nodes.Zip(options.Kernels, (node, kernel) => new Guest(node, kernel, Files.StartUp))];
        Files.WriteCommon();
    }

    public GuestFiles Files { get; }

    public GuestNetwork Network { get; }

    public IReadOnlyList<Guest> Guests { get; }

    public IReadOnlyList<NodeDefinition> Nodes { get; }

    public string ApiHost => GuestFiles.ApiHost;

    public string Prepare(NodeDefinition node)
    {
        Guest guest = Guests[node.Id - 1];
        Listen(Path.Combine(node.Folder, GuestFiles.SerialSocket), port => _ = guest.BringUpAsync(port));
        Listen(Path.Combine(node.Folder, GuestFiles.NetworkSocket), cable => Network.Attach(node.Id, cable));
        return Files.Write(guest);
    }

    public IPEndPoint ConnectBmc(NodeDefinition node, IPEndPoint bmc) => Guests[node.Id - 1].Bmc = Network.Gateway.Add(bmc);

    public void Dispose()
    {
        _listeners.ForEach(listener => listener.Dispose());
        Network.Gateway.Dispose();
    }

    private static async Task AcceptAsync(Socket listener, Action<Socket> connected)
    {
        try
        {
            while (true)
            {
                connected(await listener.AcceptAsync().ConfigureAwait(false));
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The cluster is disposed.
        }
    }

    private void Listen(string path, Action<Socket> connected)
    {
        Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        _listeners.Add(listener);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        _ = AcceptAsync(listener, connected);
    }
}
