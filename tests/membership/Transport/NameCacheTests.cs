using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Transport.Tests;

public sealed class NameCacheTests : IDisposable
{
    private const string Host = "n2.test";
    private static readonly IPAddress s_moved = IPAddress.Parse("127.0.0.2");

    private readonly FakeNameServer _server = new();
    private readonly FakeTimeProvider _time = new();
    private readonly NameCache _names;

    public NameCacheTests() => _names = _server.NewCache(_time);

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task A_silent_server_delays_a_known_name_once_and_briefly()
    {
        await ResolveAsync();
        _server.FallSilent();
        _time.Advance(TimeSpan.FromSeconds(1));

        Task<IPAddress[]> first = ResolveAsync();
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.Equal([IPAddress.Loopback], await first);

        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal([IPAddress.Loopback], await ResolveAsync());
        Assert.Equal(TimeSpan.FromMilliseconds(5100), Assert.Single(_names.Status).Duration);
        Assert.False(_server.HasBlockedThePool);
    }

    [Fact]
    public async Task A_lookup_outlives_its_caller_and_is_shared()
    {
        _server.FallSilent();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _names.ResolveAsync(Host, new CancellationToken(true)));
        _time.Advance(TimeSpan.FromSeconds(5));
        Task<IPAddress[]> second = ResolveAsync();
        _server.Answer();

        Assert.Equal([IPAddress.Loopback], await second);
        Assert.Equal(1, _server.Lookups);
    }

    [Fact]
    public async Task A_failure_keeps_the_last_good_address_and_a_prompt_answer_replaces_it()
    {
        await Assert.ThrowsAsync<SocketException>(() => LaterAsync(null));
        await LaterAsync(["127.0.0.1"]);
        Assert.Equal([IPAddress.Loopback], await LaterAsync(null));
        Assert.True(Assert.Single(_names.Status).HasFailed);
        Assert.Equal([s_moved], await LaterAsync(["127.0.0.2"]));

        Task<IPAddress[]> LaterAsync(string[]? answer)
        {
            _server.Addresses = answer;
            _time.Advance(TimeSpan.FromSeconds(1));
            return ResolveAsync();
        }
    }

    [Fact]
    public async Task A_kept_name_is_resolved_and_refreshed_without_a_dial()
    {
        using (_names.Keep(() => [Host, "127.0.0.9"]))
        {
            await Eventually.Holds(() => _names.Known(Host).Length > 0, "the first lookup");
            _server.Addresses = ["127.0.0.2"];
            _time.Advance(TimeSpan.FromSeconds(30));
            await Eventually.Holds(() => _names.Known(Host).Contains(s_moved), "the new address");
        }

        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.False(Assert.Single(_names.Status).IsInUse);
        Assert.Equal(2, _server.Lookups);
    }

    private Task<IPAddress[]> ResolveAsync() =>
        Eventually.Ends(_names.ResolveAsync(Host, TestContext.Current.CancellationToken), "the addresses");
}
