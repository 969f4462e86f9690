using Cluster.Client.Processes;
using Microsoft.AspNetCore.Connections;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Gives each user a share of one gRPC listener's connections, which take room even without a call.</summary>
internal sealed class ChannelShares(ClientLimits limits, Func<ConnectionContext, ClientAccount?> accountOf)
{
    // For the first call to learn the reason, to unlock or to resume.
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

            Excess excess = new(limits.Shares.Refuse(
                user, "gRPC connections", share.Of(own, all), "--max-memory", () => IsReached(_open.Of(user))));
            connection.Features.Set(excess);
            if (own < share.Ceiling)
            {
                Task served = next(connection);
                await served.WaitAsync(RefusedLasts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!excess.IsAdmitted)
                {
                    connection.Abort();
                }

                await served.ConfigureAwait(false);
            }
        }
        finally
        {
            _open.Add(user, -1);
        }
    }

    private bool IsReached((int Own, int All) open) => limits.ConnectionShare.IsReached(open.Own, open.All);

    /// <summary>Marks a connection that may open no new session.</summary>
    internal sealed class Excess(string reason)
    {
        private volatile bool _isAdmitted;

        public string Reason => reason;

        public bool IsAdmitted => _isAdmitted;

        /// <summary>Makes it an ordinary connection, because it carries a session that is resumed.</summary>
        public void Admit() => _isAdmitted = true;
    }
}
