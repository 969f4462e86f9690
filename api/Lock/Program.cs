using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Locking;
using Cluster.Api.Cli.Output;

// clusterctl executes this program with its own arguments; see start-lock.c.
const string Whole = "clusterctl";
TextWriter errors = StandardStreams.Open(2);
LockCommand command = new(errors, Environment.GetEnvironmentVariable);
try
{
    if (command.TryReadUsual(args) is { } job)
    {
        OwnProcess.SetName(Whole);
        return command.Run(job);
    }

    // It has the help, the complaints and the options that all commands share.
    string path = Path.Combine(AppContext.BaseDirectory, Whole);
    string problem = Launch.Replace(Encoding.UTF8.GetBytes(path), OwnProcess.Arguments(), OwnProcess.Variables());
    throw new CliException(LockJob.Failed, $"Can't execute {path}: {problem}.");
}
catch (CliException error)
{
    errors.WriteLine(Words.Lines(error.Message.Split('\n')));
    return error.Code;
}
