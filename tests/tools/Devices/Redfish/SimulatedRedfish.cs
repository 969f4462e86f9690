using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>A Redfish service (DMTF DSP0266, DSP0268) with sessions, accounts, roles, systems, tasks and registries. It answers as soon as it was started.</summary>
public sealed class SimulatedRedfish : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly RedfishService _service;
    private readonly ConcurrentQueue<string> _requests = new();

    private SimulatedRedfish(SimulatorOptions options)
    {
        _service = new RedfishService(options, Faults);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxResponseBufferSize = 64 * 1024;
            kestrel.Listen(options.Address, options.Port, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                if (options.BeforeHandshake is { } wait)
                {
                    listen.Use(next => async connection =>
                    {
                        await wait(connection.ConnectionClosed);
                        await next(connection);
                    });
                }

                if (options.Certificate is { } certificate)
                {
                    listen.UseHttps(certificate, https => https.OnAuthenticate = (_, tls) => Restrict(tls, options.CipherSuite));
                }
            });
        });
        _app = builder.Build();
        _app.Run(HandleAsync);
    }

    /// <summary>Its TCP port.</summary>
    public int Port { get; private set; }

    /// <summary>What goes wrong.</summary>
    public RedfishFaults Faults { get; } = new();

    /// <summary>Every request so far: method and path.</summary>
    public IReadOnlyList<string> Requests => [.. _requests];

    /// <summary>The orders it accepted: system and ResetType.</summary>
    public IReadOnlyList<string> Orders => Read(() => _service.Machines.Orders.ToArray());

    /// <summary>How many sessions it holds now.</summary>
    public int SessionsHeld => Read(() => _service.Gate.Sessions.Count);

    /// <summary>How many sessions were opened.</summary>
    public int SessionsOpened => Read(() => _service.Gate.Opened);

    /// <summary>How many wrong passwords it was shown, and right ones for a locked account.</summary>
    public int LoginsRefused => Read(() => _service.Gate.Refused);

    /// <summary>Starts it.</summary>
    /// <exception cref="IOException">The port is taken.</exception>
    public static async Task<SimulatedRedfish> StartAsync(SimulatorOptions options)
    {
        var service = new SimulatedRedfish(options);
        await service._app.StartAsync();
        var addresses = service._app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        service.Port = new Uri(addresses.First()).Port;
        return service;
    }

    /// <summary>Ends all sessions, as a restart of a BMC does.</summary>
    public void CloseSessions() => Read(() =>
    {
        _service.Gate.CloseAll();
        return 0;
    });

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        // Clients that wait for an answer that never comes are not waited for.
        using var now = new CancellationTokenSource(0);
        await _app.StopAsync(now.Token);
        await _app.DisposeAsync();
    }

    private static void Restrict(SslServerAuthenticationOptions tls, TlsCipherSuite? only)
    {
        if (only is { } suite && OperatingSystem.IsLinux())
        {
#pragma warning disable CA5398 // Old firmware is what is simulated.
            tls.EnabledSslProtocols = SslProtocols.Tls12;
#pragma warning restore CA5398
            tls.CipherSuitesPolicy = new CipherSuitesPolicy([suite]);
        }
    }

    private async Task HandleAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        _requests.Enqueue($"{context.Request.Method} {path}");
        try
        {
            await AnswerAsync(context, path);
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            // The client has left.
        }
    }

    private async Task AnswerAsync(HttpContext context, string path)
    {
        if (Faults.BadPath is { } bad && (bad == "*" || bad == path.TrimEnd('/')))
        {
            await BadAnswers.WriteAsync(context, Faults.BadAnswer, Faults.RedirectTo);
            return;
        }

        using var content = new MemoryStream();
        await context.Request.Body.CopyToAsync(content);
        var reply = _service.Answer(context.Request, content.ToArray());
        if (Faults.LosesAnswersToOrders && path.Contains("/Actions/", StringComparison.Ordinal))
        {
            context.Abort();
            return;
        }

        context.Response.StatusCode = reply.Status;
        context.Response.Headers["OData-Version"] = "4.0";
        context.Response.Headers.CacheControl = "no-store";
        foreach (var (name, value) in reply.Headers)
        {
            context.Response.Headers[name] = value;
        }

        if ((reply.Text ?? reply.Body?.ToJsonString()) is { } text)
        {
            context.Response.ContentType = reply.ContentType;
            if (Faults.AnswersInGzip)
            {
                context.Response.Headers.ContentEncoding = "gzip";
                await using var zip = new GZipStream(context.Response.Body, CompressionLevel.Fastest);
                await zip.WriteAsync(Encoding.UTF8.GetBytes(text));
            }
            else
            {
                await context.Response.WriteAsync(text);
            }
        }
    }

    private T Read<T>(Func<T> look)
    {
        lock (_service.Lock)
        {
            return look();
        }
    }
}
