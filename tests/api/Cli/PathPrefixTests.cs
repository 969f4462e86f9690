using System.Net;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class PathPrefixTests
{
    [Theory]
    [InlineData("/v1")]
    [InlineData("/v1/cluster")]
    public async Task A_path_of_the_daemon_itself_is_ignored(string path)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal(0, await new Terminal(new Uri(api.Address, path).ToString()).RunAsync("status"));
    }

    [Theory]
    [InlineData("ops/cluster")]
    [InlineData("ops/cluster/")]
    public async Task A_request_goes_below_the_path_of_the_endpoint(string prefix)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string root = $"http://127.0.0.1:{FreePorts.Take()}/";
        using var proxy = new HttpListener();
        proxy.Prefixes.Add(root);
        proxy.Start();

        Task<int> status = new Terminal(root + prefix).RunAsync("status");
        HttpListenerContext call = await Eventually.Ends(proxy.GetContextAsync(), "a request");
        Assert.Equal("/ops/cluster/v1/cluster", call.Request.RawUrl);
        call.Response.ContentType = "application/json";
        call.Response.Close(await api.Client.GetByteArrayAsync("/v1/cluster"), willBlock: true);

        Assert.Equal(0, await status);
    }
}
