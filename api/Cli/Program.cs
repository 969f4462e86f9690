using Cluster.Api.Cli;
using Cluster.Api.Cli.Locking;

CliConsole console = args is [LockCommand.Name, ..] ? CliConsole.WithoutTerminal() : CliConsole.ForProcess();
return await CommandLine.RunAsync(args, console).ConfigureAwait(false);
