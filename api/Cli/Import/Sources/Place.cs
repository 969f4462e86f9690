using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;

namespace Cluster.Api.Cli.Import.Sources;

/// <summary>A line of an input file, from 1; line 0 stands for the whole file.</summary>
internal readonly record struct Place(string File, int Line = 0)
{
    /// <summary>An error in the input. The cause must not quote the line, which may hold a password.</summary>
    public CliException Error(string cause) => new(ExitCode.Usage, Words.Safe($"{this}: {cause}"));

    public override string ToString() => Line > 0 ? $"{File}:{Line}" : File;
}
