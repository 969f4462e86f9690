using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Shell;

/// <summary>Runs a bash script that takes locks, in a folder of its own.</summary>
internal static class ShellScript
{
    /// <summary>
    /// The script has <c>$name</c>, a lock name of its own; <c>await TEST</c>; and <c>code COMMAND</c>, which prints the code.
    /// </summary>
    /// <returns>Its lines of standard output. It must exit with 0.</returns>
    public static async Task<string[]> RunAsync(this LockServer server, string script)
    {
        using TemporaryFolder folder = new();
        string file = folder.Script("script", $$"""
            #!/bin/bash
            set -euo pipefail
            cd '{{folder.Path}}' && chmod 777 . && umask 0
            exec > output 2> errors
            export PATH='{{Path.GetDirectoryName(ProgramPaths.Clusterctl)}}':$PATH
            export CLUSTER_LOCKD_SOCKET='{{server.Socket}}' CLUSTER_ENDPOINT='unix:{{server.Node.ApiSocket}}'
            export name={{Guid.NewGuid():N}} node={{server.Node.Name}}
            await() { for _ in {1..1200}; do "$@" && return; sleep 0.05; done; echo "in vain: $*" >&2; exit 99; }
            code() { local status=0; "$@" || status=$?; echo $status; }
            export -f await
            {{script}}
            """);

        // timeout(1) makes a process group for the script, so that no signal for its group reaches other tests.
        ProcessResult result = await ProcessRunner.RunAsync("timeout", ["30m", file], 4 * Eventually.Deadline);

        string[] output = await File.ReadAllLinesAsync(folder["output"]);
        string report = $"{string.Join('\n', output)}\n{await File.ReadAllTextAsync(folder["errors"])}";
        TestContext.Current.TestOutputHelper?.WriteLine(report);
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode}\n{report}");
        return output;
    }
}
