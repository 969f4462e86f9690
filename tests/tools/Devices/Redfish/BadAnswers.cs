using System.IO.Compression;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Cluster.Tests.RedfishSimulator;

/// <summary>Answers that a client must survive.</summary>
internal static class BadAnswers
{
    private static readonly TimeSpan s_drip = TimeSpan.FromMilliseconds(50);

    public static async Task WriteAsync(HttpContext context, BadAnswer kind, string redirectTo)
    {
        var response = context.Response;
        response.ContentType = "application/json";
        switch (kind)
        {
            case BadAnswer.Silence:
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
                break;
            case BadAnswer.Cut:
                response.ContentLength = 1000;
                await response.WriteAsync("{\"PowerState\":\"Off\"");
                await response.Body.FlushAsync();
                context.Abort();
                break;
            case BadAnswer.Drip:
                await response.WriteAsync("{\"PowerState\":\"Off\",\"x\":\"");
                while (true)
                {
                    await response.WriteAsync("x", context.RequestAborted);
                    await response.Body.FlushAsync(context.RequestAborted);
                    await Task.Delay(s_drip, context.RequestAborted);
                }

            case BadAnswer.Html:
                response.ContentType = "text/html";
                await response.WriteAsync("<html><body>Welcome to the router</body></html>");
                break;
            case BadAnswer.BrokenJson:
                await response.WriteAsync("{\"PowerState\":\"Off\",");
                break;
            case BadAnswer.DeepJson:
                await response.WriteAsync($"{{\"PowerState\":\"Off\",\"x\":{new string('[', 10_000)}{new string(']', 10_000)}}}");
                break;
            case BadAnswer.JsonArray:
                await response.WriteAsync("[{\"PowerState\":\"Off\"}]");
                break;
            case BadAnswer.Endless:
                var piece = Encoding.ASCII.GetBytes(new string(' ', 64 * 1024));
                while (!context.RequestAborted.IsCancellationRequested)
                {
                    await response.Body.WriteAsync(piece, context.RequestAborted);
                }

                break;
            case BadAnswer.Bomb:
                response.Headers.ContentEncoding = "gzip";
                await using (var zip = new GZipStream(response.Body, CompressionLevel.Fastest))
                {
                    for (var at = 0; at < 256; at++)
                    {
                        await zip.WriteAsync(new byte[1024 * 1024], context.RequestAborted);
                    }
                }

                break;
            case BadAnswer.HugeHead:
                response.Headers["X-Filler"] = new string('x', 200 * 1024);
                break;
            case BadAnswer.Redirect:
                response.StatusCode = StatusCodes.Status307TemporaryRedirect;
                response.Headers.Location = redirectTo;
                break;
            default:
                response.StatusCode = StatusCodes.Status500InternalServerError;
                break;
        }
    }
}
