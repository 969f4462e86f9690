using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>The power socket that the sample plug-in switches, on loopback. Switching it off kills a process.</summary>
internal sealed class PowerSocketMock : IAsyncDisposable
{
    public const string Token = "sample-token";

    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<string> _requests = new();
    private readonly Task _serving;

    public PowerSocketMock(Service powered)
    {
        _listener.Prefixes.Add($"http://127.0.0.1:{Port}/");
        _listener.Start();
        _serving = ServeAsync(powered);
    }

    public int Port { get; } = FreePorts.Take();

    /// <summary>Method and path of each request that had the right token.</summary>
    public IReadOnlyCollection<string> Requests => _requests;

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving.WaitAsync(Eventually.Deadline).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ServeAsync(Service powered)
    {
        string state = "on";
        while (_listener.IsListening)
        {
            HttpListenerContext context = await _listener.GetContextAsync();
            string request = $"{context.Request.HttpMethod} {context.Request.RawUrl}";
            if (context.Request.Headers["Authorization"] != $"Bearer {Token}")
            {
                context.Response.StatusCode = (int)HttpStatusCode.Unauthorized;
                context.Response.Close();
                continue;
            }

            _requests.Enqueue(request);
            if (request == "POST /off")
            {
                await powered.KillAsync();
                state = "off";
            }

            context.Response.Close(Encoding.ASCII.GetBytes(state), willBlock: false);
        }
    }
}
