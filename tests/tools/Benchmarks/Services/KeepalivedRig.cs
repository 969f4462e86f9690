using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Services;

/// <summary>keepalived on each node, with one VRRP instance on the clients' network and its default timing.</summary>
internal sealed class KeepalivedRig(CancellationToken cancellation) : ServiceRig(cancellation)
{
    protected override bool Fences => false;

    /// <summary>The installed version; null if there is none.</summary>
    public static string? InstalledVersion() => Programs.Find("keepalived") is { } program
        ? SystemCommand.Run("sh", ["-c", "\"$0\" --version 2>&1", program]).Split('\n')[0]
        : null;

    protected override string Prepare() => $"""
        until [ -e keepalived.log ]; do sleep 0.1; done
        exec '{Programs.Find("keepalived")}' --dont-fork --vrrp --log-console --no-syslog --use-file "$PWD/keepalived.conf" \
          --pid "$PWD/keepalived.pid" --vrrp_pid "$PWD/vrrp.pid" >>keepalived.log 2>&1
        """;

    protected override Task<int> FormAsync() => Task.FromResult(1);

    protected override async Task<int> PlaceAsync(int holder, RigResource resource)
    {
        for (int rank = 0; rank < Nodes; rank++)
        {
            string folder = Machines.Nodes[(holder - 1 + rank) % Nodes].Folder;
            string log = Path.Combine(folder, "keepalived.log");
            string state = rank == 0 ? "MASTER STATE" : "BACKUP STATE";
            string configuration = $$"""
                vrrp_instance bench {
                  interface c0
                  virtual_router_id 51
                  priority {{150 - (50 * rank)}}
                  virtual_ipaddress {
                    {{Address}}/24
                  }
                }

                """;
            await File.WriteAllTextAsync(Path.Combine(folder, "keepalived.conf"), configuration, Cancellation);
            await File.WriteAllTextAsync(log, "", Cancellation);
            await UntilAsync($"{state} in {log}", () => File.ReadAllText(log).Contains(state, StringComparison.Ordinal));
        }

        // Until each backup has had an advertisement.
        await WaitAsync(1);
        return holder;
    }
}
