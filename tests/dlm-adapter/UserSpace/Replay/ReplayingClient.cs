using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A client that replays what it is told to.</summary>
internal sealed class ReplayingClient(string path, bool takesLockEnded = false) : IAsyncDisposable
{
    private Welcome _first = new();

    public RawClient Raw { get; private set; } = new(path);

    public static async Task<ReplayingClient> OpenAsync(string path, bool takesLockEnded = false)
    {
        ReplayingClient client = new(path, takesLockEnded);
        client._first = (await client.GreetAsync(null)).Welcome;
        return client;
    }

    /// <summary>Takes EX.</summary>
    public async Task<ReplayedLock> TakeAsync(ulong number, string resource) => new()
    {
        Take = new TakeLock { Lock = number, Resource = resource, Mode = Mode.Ex },
        Held = (await Raw.TakeAsync(number, resource, Mode.Ex)).Held,
        Operations = 1,
    };

    /// <summary>Connects again; returns Replayed or Refused.</summary>
    public async Task<ServerMessage> ResumeAsync(params ReplayedLock[] locks)
    {
        await Raw.DisposeAsync();
        Raw = new RawClient(path);
        ServerMessage answer = await GreetAsync(new Resume { Member = _first.Member, Session = _first.Session });
        if (answer.Welcome is null)
        {
            return answer;
        }

        Raw.Send(new ClientMessage { ReplayLocks = new ReplayLocks { Locks = { locks }, IsLast = true } });
        return await Raw.ReceiveAsync();
    }

    public async Task ReleaseFirstSessionAsync()
    {
        await using RawClient report = new(path);
        ReleaseHolder release = new() { Member = _first.Member, Sessions = { _first.Session }, IsLast = true };
        report.Send(new ClientMessage { ReleaseHolder = release });
        Assert.True((await report.ReceiveAsync()).HolderReleased.IsDone);
    }

    public ValueTask DisposeAsync() => Raw.DisposeAsync();

    private Task<ServerMessage> GreetAsync(Resume? resume)
    {
        Hello hello = new() { Version = 1, Space = "s", CanResume = true, Resume = resume, TakesLockEnded = takesLockEnded };
        Raw.Send(new ClientMessage { Hello = hello });
        return Raw.ReceiveAsync();
    }
}
