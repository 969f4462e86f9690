using Cluster.Client.Processes;
using Microsoft.AspNetCore.Connections;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Gives each user a share of one gRPC listener's connections, which take room even without a call.</summary>
internal sealed class ChannelShares(ClientLimits limits, Func<ConnectionContext, ClientAccount?> accountOf)
{
    // For the first call to learn the reason.
    private static readonly TimeSpan RefusedLasts = TimeSpan.FromSeconds(3);

    private readonly UserCounts<ClientUser> _open = new();

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        ClientUser user = limits.UserOf(accountOf(connection) ?? ClientAccount.Remote("without a valid certificate"));
        UserShare share = limits.ConnectionShare;
        (int own, int all) = _open.Add(user, 1);
        try
        {
            if (!IsReached((own, all)))
            {
                await next(connection).ConfigureAwait(false);
                return;
            }

            connection.Features.Set(new Excess(limits.Shares.Refuse(
                user, "gRPC connections", share.Of(own, all), "--max-memory", () => IsReached(_open.Of(user)))));
            if (own < share.Ceiling)
            {
                Task served = next(connection);
                await served.WaitAsync(RefusedLasts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                connection.Abort();
                await served.ConfigureAwait(false);
            }
        }
        finally
        {
            _open.Add(user, -1);
        }
    }

    private bool IsReached((int Own, int All) open) => limits.ConnectionShare.IsReached(open.Own, open.All);

    /// <summary>Marks a connection whose calls are refused.</summary>
    internal sealed record Excess(string Reason);
}
