using Cluster.Simulation;
using Cluster.Simulation.Cli;

Arguments arguments;
try
{
    arguments = Arguments.Parse(args);
}
catch (FormatException wrong)
{
    Console.Error.WriteLine(wrong.Message);
    Console.Error.WriteLine(Arguments.Usage);
    return 2;
}

if (arguments.Help)
{
    Console.WriteLine(Arguments.Usage);
    return 0;
}

if (arguments.ListMutants)
{
    foreach (Mutant mutant in Mutant.All)
    {
        Console.WriteLine($"{mutant.Name,-34} {mutant.Promise}: {mutant.Mistake}");
    }

    return 0;
}

if (arguments.Matrix)
{
    return new MatrixRunner(arguments, Console.Out).Run();
}

if (!arguments.Mutants && !arguments.Record)
{
    return new Runner(arguments, Console.Out).Run();
}

try
{
    MutantTable table = new(arguments, MutantSeeds.OfRepository(), Console.Out);
    return table.Run(arguments.Mutants ? Mutant.All : [arguments.Mutant]);
}
catch (Exception wrong) when (wrong is FormatException or IOException)
{
    Console.Error.WriteLine(wrong.Message);
    return 2;
}
