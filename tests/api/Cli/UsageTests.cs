using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Api.Cli.Http;

namespace Cluster.Api.Cli.Tests;

public sealed class UsageTests
{
    [Theory]
    [InlineData("frobnicate")]
    [InlineData("fence")]
    [InlineData("fence", "n3")]
    [InlineData("fence", "n3", "--reason", "x", "--kind", "explode")]
    [InlineData("status", "--what")]
    [InlineData("status", "--endpoint", "ftp://x")]
    [InlineData("status", "--endpoint", "unix:")]
    [InlineData("status", "--endpoint", "7201")]
    public async Task Wrong_usage_ends_with_2_and_says_what_is_wrong(params string[] args)
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        Assert.Equal(2, await terminal.RunAsync(args));
        Assert.NotEmpty(terminal.Error);
        Assert.DoesNotContain("   at ", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Help_tells_the_commands_and_exit_codes()
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        Assert.Equal(0, await terminal.RunAsync("--help"));
        foreach (string word in new[] { "status", "fence", "confirm", "events", "Exit codes: 0 success" })
        {
            Assert.Contains(word, terminal.Out, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Help_lists_each_command_once_in_a_group_and_marks_what_is_optional()
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        await terminal.RunAsync("--help");
        var console = new CliConsole(TextWriter.Null, TextWriter.Null, TextReader.Null, false, false, 80, _ => null);

        Assert.All(
            CommandLine.Build(new(), console).Subcommands.Where(each => !each.Hidden),
            each => Assert.Single(terminal.Out.Split('\n'), line => line.StartsWith($"  {each.Name} ", StringComparison.Ordinal)));
        Assert.Contains("\nCommands for fencing:\n  readiness [<NODE>] ", terminal.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("resource", "clusterctl service")]
    [InlineData("resource cleanup web", "clusterctl service start")]
    [InlineData("service disable web", "clusterctl service stop")]
    [InlineData("node standby n1", "clusterctl drain NODE")]
    [InlineData("stonith status", "clusterctl device")]
    [InlineData("config", "clusterctl export")]
    public async Task A_word_of_pcs_gets_its_counterpart_and_no_guess(string line, string hint)
    {
        var terminal = new Terminal("http://127.0.0.1:1");
        Assert.Equal(2, await terminal.RunAsync(line.Split(' ')));
        Assert.Contains(hint, terminal.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Did you mean", terminal.Out + terminal.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("service", "list")]
    [InlineData("device", "list")]
    [InlineData("token", "list")]
    [InlineData("topology", "show")]
    public async Task A_noun_alone_lists_what_it_manages(string noun, string verb)
    {
        await using var api = await Server.Tests.Support.ApiFixture.StartAsync();
        (Terminal alone, Terminal whole) = (new(api.Address.ToString()), new(api.Address.ToString()));
        Assert.Equal((0, 0), (await alone.RunAsync(noun), await whole.RunAsync(noun, verb)));
        Assert.Equal(whole.Out, alone.Out);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("events")]
    [InlineData("events", "-f")]
    [InlineData("fence", "n3", "--reason", "x", "--yes")]
    public async Task A_daemon_that_is_not_there_ends_with_3_and_what_to_do(params string[] args)
    {
        var terminal = new Terminal($"unix:{Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString("N"))}");
        Assert.Equal(3, await terminal.RunAsync(args));
        Assert.Contains("there is no such socket", terminal.Error, StringComparison.Ordinal);
        Assert.Contains("--endpoint", terminal.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", terminal.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")]
    [InlineData("HTTP/1.1 404 Not Found\r\nContent-Length: 6\r\n\r\n<html>")]
    [InlineData("HTTP/1.1 500 Oops\r\nContent-Length: 2\r\n\r\n{}")]
    [InlineData("garbage\r\n\r\n")]
    public async Task Something_else_that_answers_ends_with_3(string answer)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task serving = ServeAsync(listener, answer);
        var terminal = new Terminal($"http://127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}");
        Assert.Equal(3, await terminal.RunAsync("status"));
        Assert.NotEmpty(terminal.Error);
        Assert.DoesNotContain("   at ", terminal.Error, StringComparison.Ordinal);
        await serving.WaitAsync(TimeSpan.FromSeconds(20));
    }

    [Theory]
    [InlineData("200 OK", "status")]
    [InlineData("200 OK", "events")]
    [InlineData("503 Service Unavailable", "status")]
    [InlineData("503 Service Unavailable", "events", "-f")]
    public async Task A_daemon_that_ends_within_its_answer_ends_with_3(string status, params string[] args)
    {
        using var server = new HalfAnswerServer($"HTTP/1.1 {status}\r\nContent-Length: 1000\r\n\r\n{{");
        var terminal = new Terminal(server.Address.ToString());
        Assert.Equal(3, await terminal.RunAsync(args));
        Assert.Contains("can't be reached", terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Whoever_may_not_open_the_socket_is_told_so()
    {
        // Root may open every one, so it is only what the kernel would say.
        var refused = new HttpRequestException("no", new SocketException((int)SocketError.AccessDenied));
        string message = Unreachable.Because(Endpoint.Parse("unix:/run/cluster/api.sock"), refused).Message;
        Assert.Contains("may not open", message, StringComparison.Ordinal);
        Assert.Contains("sudo", message, StringComparison.Ordinal);
    }

    private static async Task ServeAsync(TcpListener listener, string answer)
    {
        using TcpClient client = await listener.AcceptTcpClientAsync();
        NetworkStream stream = client.GetStream();
        byte[] request = new byte[4096];
        Assert.NotEqual(0, await stream.ReadAsync(request));
        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
    }
}
