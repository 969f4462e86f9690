using System.Net;
using Cluster.Api.Cli.Demo.Conformance;
using Cluster.Fencing;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Tests;

/// <summary>The conformance kit's mode for fence agents. The target runs while a file exists.</summary>
public sealed class AgentCheckTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public AgentCheckTests() => File.WriteAllText(Running, "");

    private string Running => _folder["running"];

    private string Witness => $"test -e {Running}";

    [Theory]
    [InlineData("none", null)]
    [InlineData("stays-on", "evidence")]
    [InlineData("no-evidence", "evidence")]
    [InlineData("silence-is-off", "evidence")]
    [InlineData("always-off", "status")]
    [InlineData("refuses-off", "off")]
    [InlineData("refuses-on", "on")]
    [InlineData("throws", "results")]
    [InlineData("shows-secret", "secrets")]
    [InlineData("hangs", "deadline")]
    public async Task A_planted_fault_is_caught(string fault, string? duty)
    {
        Dictionary<string, string> parameters = new() { ["token"] = $"file:{_folder.Secret("token", "right")}" };
        FenceDevice device = new("d", "faulty", ["n1"], parameters);
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        AgentTrial trial = new(new Faulty(Running, fault), device, Witness, Eventually.Deadline, TextWriter.Null, cancellation);

        Exception? broken = await Record.ExceptionAsync(() => trial.RunAsync(unreachable: null));

        Assert.Equal(duty, broken is BrokenDutyException ? broken.Message.Split('\'')[1] : broken?.ToString());
        Assert.True(duty is not null || (File.Exists(Running) && !trial.MayBeOff));
    }

    [Tier(Tier.Default)]
    [Theory]
    [InlineData("rm -f $power", "[ -e $power ]", 0, "Every duty was kept")]
    [InlineData("touch $power.told", "[ ! -e $power.told ]", 1, "off succeeded while the target still ran")]
    public async Task A_fence_program_is_judged(string off, string isOn, int code, string verdict)
    {
        string program = _folder.Script("fence_own", $"""
            #!/bin/sh
            power={Running}
            case "$*$([ $# -gt 0 ] || cat)" in
              *metadata*) echo '<resource-agent name="fence_own"><parameters><parameter name="action"/></parameters><actions>
                <action name="on"/><action name="off"/><action name="reboot"/><action name="status"/><action name="monitor"/>
                <action name="metadata"/></actions></resource-agent>' ;;
              *action=off*) {off} ;;
              *action=on*) touch $power ;;
              *action=status*) {isOn} || exit 2 ;;
            esac
            """);

        ProcessResult result = await CheckAsync("--agent", $"exec:{program}", "--yes");

        Assert.Contains(verdict, result.Output + result.Error, StringComparison.Ordinal);
        Assert.Equal(code, result.ExitCode);
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task The_sample_plug_in_passes_and_nothing_is_switched_without_a_confirmation()
    {
        int port = FreePorts.Take();
        using HttpListener socket = new() { Prefixes = { $"http://127.0.0.1:{port}/" } };
        socket.Start();
        _ = Task.Run(() => ServeAsync(socket), TestContext.Current.CancellationToken);
        string[] options =
        [
            "--agent", "acme-socket", "--plug-ins", Path.Combine(AppContext.BaseDirectory, "plug-ins"), "-p", "address=127.0.0.1",
            "-p", $"port={port}", "-p", $"token=file:{_folder.Secret("token", "right")}",
            "--unreachable", $"port={FreePorts.Take()}",
        ];

        ProcessResult unconfirmed = await CheckAsync(options);
        Assert.True(unconfirmed is { ExitCode: 2, Output: "" }, $"{unconfirmed}");

        ProcessResult result = await CheckAsync([.. options, "--yes"]);
        Assert.True(result.ExitCode == 0, $"{result}");
        Assert.Contains("passed: a wrong secret\npassed: an unreachable device\n", result.Output, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private Task<ProcessResult> CheckAsync(params string[] options) => ProcessRunner.RunAsync(
        ProgramPaths.Clusterctl,
        ["demo", "check-agent", "--target", "n1", "--witness", Witness, .. options],
        Eventually.Deadline);

    private async Task ServeAsync(HttpListener socket)
    {
        while (socket.IsListening)
        {
            HttpListenerContext call = await socket.GetContextAsync();
            if (call.Request.Headers["Authorization"] != "Bearer right")
            {
                call.Response.StatusCode = 401;
            }
            else if (call.Request.RawUrl is "/on" or "/off")
            {
                Switch(Running, call.Request.RawUrl == "/on");
            }

            call.Response.Close(File.Exists(Running) ? "on"u8.ToArray() : "off"u8.ToArray(), willBlock: true);
        }
    }

    private static void Switch(string running, bool on)
    {
        File.Delete(running);
        if (on)
        {
            File.WriteAllText(running, "");
        }
    }

    private sealed record Faulty(string Running, string Fault, string Token = "") : IFenceAgentFactory, IFenceAgent
    {
        public string AgentType => "faulty";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) =>
            this with { Token = secrets.Resolve(device.Parameters["token"]) };

        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) =>
            Token != "right" && Fault == "hangs"
                ? new TaskCompletionSource<FenceResult>().Task
                : Task.FromResult(Execute(request));

        public ValueTask DisposeAsync() => default;

        private FenceResult Execute(FenceRequest request)
        {
            switch (Token == "right" ? request.Action : (FenceAction?)null, Fault)
            {
                case (null, "throws"):
                    throw new InvalidOperationException();
                case (null, "silence-is-off") or (FenceAction.Status, "always-off"):
                    return FenceResult.Done(PowerState.Off, "");
                case (null, _) or (FenceAction.Off, "refuses-off") or (FenceAction.On, "refuses-on"):
                    return FenceResult.Failed(FenceFailure.Authentication, Fault == "shows-secret" ? Token : "refused");
                case (FenceAction.Off, _):
                    Switch(Running, on: Fault == "stays-on");
                    return Fault == "no-evidence" ? FenceResult.Done(PowerState.Off, "") : FenceResult.ObservedOff("");
                default:
                    Switch(Running, request.Action == FenceAction.On || File.Exists(Running));
                    return FenceResult.Done(File.Exists(Running) ? PowerState.On : PowerState.Off, "");
            }
        }
    }
}
