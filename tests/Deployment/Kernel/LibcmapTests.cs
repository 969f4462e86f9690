using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The stand-in for libcmap before a mock of corosync's, as mdadm loads it and as other programs link it.</summary>
public sealed class LibcmapTests(LibcmapTests.Built built) : IClassFixture<LibcmapTests.Built>
{
    private const string Corosync = """
        #include <stdlib.h>
        #include <string.h>
        int cmap_initialize(long *handle) { *handle = 42; return getenv("COROSYNC") ? 1 : 6; }
        int cmap_get_string(long handle, char *key, char **value) { *value = strdup("theirs"); return handle == 42 ? 1 : 9; }
        int cmap_finalize(long handle) { return handle == 42 ? 1 : 9; }
        int cmap_fd_get(long handle) { return handle == 42 ? 1 : 9; }
        """;

    private const string User = """
        #include <dlfcn.h>
        #include <stdio.h>
        int cmap_initialize(), cmap_get_string(), cmap_finalize(), cmap_fd_get();
        #ifdef LINKED
        #define CALL(name) name
        #else
        #define CALL(name) ((int (*)(long, ...))dlsym(dlopen("libcmap.so.4", RTLD_NOW | RTLD_LOCAL), #name))
        #endif
        int main(int count, char **arguments) {
            long handle = 0;
            char *value = "none";
            int result = CALL(cmap_initialize)((long)&handle);
            if (result != 1) return printf("failed %d", result) < 0;
            result = CALL(cmap_get_string)(handle, arguments[1], &value);
            printf("%d %s", result, value);
        #ifdef LINKED
            printf(", fd %d", cmap_fd_get(handle));
        #endif
            return CALL(cmap_finalize)(handle) != 1;
        }
        """;

    [Theory]
    [InlineData("mdadm", "absent", true, "1 ours")]
    [InlineData("mdadm", "stopped", true, "1 ours")]
    [InlineData("mdadm", "running", true, "1 theirs")]
    [InlineData("mdadm", "absent", false, "failed 2")]
    [InlineData("linked", "stopped", true, "1 ours, fd 9")]
    [InlineData("linked", "stopped", false, "failed 6")]
    [InlineData("linked", "running", true, "1 theirs, fd 1")]
    public async Task The_name_is_ours_only_where_corosync_does_not_answer_and_the_controller_has_run(
        string program, string corosync, bool hasRun, string expected) =>
        Assert.Equal(expected, await AskAsync(program, corosync, hasRun, "totem.cluster_name"));

    [Fact]
    public async Task No_other_key_exists() => Assert.Equal("12 none", await AskAsync("mdadm", "stopped", true, "totem.token"));

    private async Task<string> AskAsync(string program, string corosync, bool hasRun, string key)
    {
        Assert.SkipUnless(Programs.Installed("cc"), Programs.Missing("cc"));
        return await ThrowAwayRoot.RunAsync("sh", ["-ec", $"""
            cd {await built.Folder}
            rm -rf run/cluster-dlmd usr/lib/x86_64-linux-gnu/*
            {(hasRun ? "mkdir run/cluster-dlmd" : "")}
            {(corosync == "absent" ? "" : "cp mock.so usr/lib/x86_64-linux-gnu/libcmap.so.4")}
            {(corosync == "running" ? "COROSYNC=1" : "")} LD_LIBRARY_PATH=$PWD/cmap ./{program} {key}
            """]);
    }

    /// <summary>The library, the mock and the two programs, built once.</summary>
    public sealed class Built : IDisposable
    {
        private readonly TemporaryFolder _root = new();
        private Task<string>? _built;

        internal Task<string> Folder => _built ??= BuildAsync();

        public void Dispose() => _root.Dispose();

        private async Task<string> BuildAsync()
        {
            await File.WriteAllTextAsync(_root["corosync.c"], Corosync);
            await File.WriteAllTextAsync(_root["user.c"], User);
            await File.WriteAllTextAsync(_root["versions"], "COROSYNC_CMAP_1.0 { cmap_initialize; cmap_fd_get; };");
            await ThrowAwayRoot.RunAsync("sh", ["-ec", $"""
                cd {_root.Path}
                mkdir -p run usr/lib/x86_64-linux-gnu sys/kernel/config/dlm/cluster
                echo ours >sys/kernel/config/dlm/cluster/cluster_name
                {BuiltPackages.Source("packaging/kernel/libcmap.sh")} cmap "$PWD"
                cc -shared -fPIC -Wl,-soname,libcmap.so.4,--version-script=versions -o mock.so corosync.c
                cc -std=gnu17 -o mdadm user.c
                cc -std=gnu17 -DLINKED -Wl,-z,now -o linked user.c mock.so
                """]);
            return _root.Path;
        }
    }
}
