namespace Cluster.Benchmarks.Fencing;

/// <summary><c>fence_ipmilan</c> with its defaults, parameters on standard input; it observes "off" itself.</summary>
internal sealed class FenceIpmilanTool(int port, string password) : CommandTool("fence_ipmilan")
{
    public override Task StatusAsync(CancellationToken cancellation) => ActAsync("status", cancellation);

    public override Task OffAsync(CancellationToken cancellation) => ActAsync("off", cancellation);

    private async Task ActAsync(string action, CancellationToken cancellation)
    {
        string input = $"ip=127.0.0.1\nipport={port}\nusername=admin\npassword={password}\nlanplus=1\ncipher=3\naction={action}\n";
        (int code, string output) = await RunAsync([], input, cancellation);
        if (code != 0)
        {
            throw new InvalidOperationException($"fence_ipmilan {action} failed: {output}");
        }
    }
}
