namespace Cluster.Benchmarks.Fencing;

/// <summary><c>ipmitool -I lanplus -C 3</c>; off is its "power off" and then "power status" until that says off.</summary>
internal sealed class IpmitoolTool(int port, string passwordFile) : CommandTool("ipmitool")
{
    public override async Task StatusAsync(CancellationToken cancellation) => await PowerAsync("status", cancellation);

    public override async Task OffAsync(CancellationToken cancellation)
    {
        await PowerAsync("off", cancellation);
        while (!(await PowerAsync("status", cancellation)).Contains("Power is off", StringComparison.Ordinal))
        {
            await Task.Delay(5, cancellation);
        }
    }

    private async Task<string> PowerAsync(string verb, CancellationToken cancellation)
    {
        (int code, string output) = await RunAsync(
            ["-I", "lanplus", "-H", "127.0.0.1", "-p", $"{port}", "-U", "admin", "-f", passwordFile, "-C", "3", "chassis", "power", verb],
            "",
            cancellation);
        return code == 0 ? output : throw new InvalidOperationException($"ipmitool chassis power {verb} failed: {output}");
    }
}
