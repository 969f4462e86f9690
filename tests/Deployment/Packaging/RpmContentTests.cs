using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The RPMs, against the Debian packages. No script of theirs runs here.</summary>
[Tier(Tier.Shipped)]
public sealed class RpmContentTests(BuiltPackages packages)
{
    [Fact]
    public async Task They_install_the_same_files_at_their_systems_paths_and_leave_none()
    {
        string[] paths = await RunAsync("""
            for each in "$built"/clusterd*_amd64.deb; do dpkg-deb --extract "$each" deb; done
            rpm --root "$PWD/rpm" --install --nodeps --noscripts "$main" "$plugins"
            diff -r deb/usr/share/zsh/vendor-completions rpm/usr/share/zsh/site-functions
            rm -r deb/usr/share/{zsh,lintian,doc/*/{copyright,changelog.gz}} deb/usr/lib/python3
            (cd deb && find . -xtype f ! -path '*/corosync/*') >files
            contents() (cd "$1" && xargs -a ../files stat -L -c '%a %n' && xargs -a ../files md5sum)
            diff <(contents deb) <(contents rpm)
            realpath --relative-to=rpm rpm/usr/sbin/clusterd rpm/usr/lib/clusterd/clusterd-plugins
            readlink rpm/usr/lib/clusterd/cmap/corosync/*
            rpm --root "$PWD/rpm" --erase --nodeps --noscripts clusterd clusterd-plugins
            find rpm/etc rpm/usr -name '*cluster*' -o ! -type d
            """);

        Assert.Equal(
            ["usr/libexec/clusterd/clusterd", "usr/libexec/clusterd/clusterd-plugins", "/usr/lib64/libcmap.so.4"], paths);
    }

    [Fact]
    public async Task They_keep_changed_configuration_and_own_no_folder_of_the_system()
    {
        string[] files = await RunAsync("""
            rpm -qp --queryformat '[%{FILEMODES:perms} %{FILEUSERNAME}:%{FILEGROUPNAME} %{FILENAMES} %{FILEFLAGS:fflags}\n]' \
              "$main" "$plugins"
            """);

        Assert.Contains("drwxr-x--- root:root /etc/cluster", files);
        Assert.Contains("-rw-r--r-- root:root /etc/cluster/lockd.env cn", files);
        Assert.Contains("-rw-r--r-- root:root /etc/needrestart/conf.d/clusterd.conf cn", files);
        Assert.Contains("-rw-r--r-- root:root /usr/share/licenses/clusterd/LICENSE l", files);
        Assert.All(files, file => Assert.Matches(@"^([-l]\S+ root:root |d\S+ root:root .*/cluster)", file));
    }

    [Fact]
    public async Task They_require_the_libraries_of_their_programs_and_offer_none()
    {
        string[] glibc = await RunAsync("""
            rpm2archive --nocompression - <"$main" | tar -x
            readelf -V usr/libexec/clusterd/{cluster*,lockd} usr/lib/clusterd/cmap/*.so.4 | grep -o 'GLIBC_[0-9.]*' | sort -V
            """);
        string[] required = await RunAsync("rpm -qp --requires \"$main\"");

        Assert.Contains($"libc.so.6({glibc[^1]})(64bit)", required);
        Assert.Contains("libssl.so.3()(64bit)", required);
        Assert.Contains(
            (await RunAsync("rpm -qp --queryformat 'clusterd >= %{VERSION}' \"$main\""))[0],
            await RunAsync("rpm -qp --requires \"$plugins\""));
        Assert.All(await RunAsync("rpm -qp --provides \"$main\" \"$plugins\""), each => Assert.Matches("clusterd.* = ", each));
    }

    [Theory]
    [InlineData("PREIN", "prerm")]
    [InlineData("POSTIN", "postinst")]
    [InlineData("POSTTRANS", "postinst")]
    [InlineData("PREUN", "prerm")]
    [InlineData("POSTUN", "postrm")]
    public async Task A_scriptlet_holds_the_Debian_script_unchanged_and_needs_no_dpkg(string tag, string script)
    {
        const string WithoutComments = "grep -v '^ *#'";
        string[] debian = await RunAsync($"dpkg-deb --info \"$built\"/clusterd_*.deb {script} | {WithoutComments}");
        string[] rpm = await RunAsync($"rpm -qp --queryformat '%{{{tag}}}' \"$main\" >text; sh -n text; {WithoutComments} text");

        Assert.Contains(string.Join('\n', debian), string.Join('\n', rpm), StringComparison.Ordinal);
        Assert.All(rpm, line => Assert.DoesNotMatch(@"\b(dpkg|deb-systemd|apt)[- ]", line));
    }

    [Fact]
    public async Task The_checksums_cover_them() =>
        Assert.Equal(2, (await RunAsync("cd \"$built\"; grep x86_64.rpm SHA256SUMS | sha256sum --check")).Length);

    /// <summary>Runs commands in an empty folder, and returns the lines of their output.</summary>
    private async Task<string[]> RunAsync(string commands)
    {
        Assert.SkipUnless(Programs.Installed("rpm", "readelf"), Programs.Missing("rpm", "readelf"));
        using TemporaryFolder folder = new();
        string script = $"""
            cd '{folder.Path}'
            export HOME=$PWD LC_ALL=C
            built='{Path.GetDirectoryName((await packages.GetAsync()).Programs)}'
            main=$(ls "$built"/clusterd-[0-9]*.x86_64.rpm) plugins=$(ls "$built"/clusterd-plugins-*.x86_64.rpm)
            {commands}
            """;
        ProcessResult result = await ProcessRunner.RunAsync("bash", ["-euo", "pipefail", "-c", script], TimeSpan.FromMinutes(5));
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode} of {commands}\n{result.Output}{result.Error}");
        return result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
