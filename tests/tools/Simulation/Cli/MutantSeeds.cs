using System.Globalization;

namespace Cluster.Simulation.Cli;

/// <summary>The file that records, for each mutant, a seed that catches it.</summary>
internal sealed class MutantSeeds
{
    /// <summary>The command that replaces stale records and adds missing ones.</summary>
    public const string RefreshCommand = "./cluster sim --mutants --record";

    private const string InRepository = "tests/tools/Simulation/mutant-seeds.txt";

    private readonly string _path;
    private readonly SortedDictionary<string, ulong> _seeds = new(StringComparer.Ordinal);

    /// <exception cref="FormatException">A line is not a record.</exception>
    public MutantSeeds(string path)
    {
        _path = path;
        foreach (string line in File.ReadLines(path).Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line.Split(' ') is not [string name, string number]
                || !ulong.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out ulong seed)
                || !_seeds.TryAdd(name, seed))
            {
                throw new FormatException($"{path}: '{line}' is malformed or a duplicate; remove it and run {RefreshCommand}");
            }
        }
    }

    public IReadOnlyDictionary<string, ulong> Seeds => _seeds;

    /// <summary>The records of the source tree in which this program was built.</summary>
    public static MutantSeeds OfRepository()
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            string path = Path.Combine(folder.FullName, InRepository);
            if (File.Exists(path))
            {
                return new MutantSeeds(path);
            }
        }

        throw new FileNotFoundException($"{InRepository} is not above {AppContext.BaseDirectory}; run this in the source tree");
    }

    /// <summary>Writes the file at once, so that an interrupted search keeps its finds. Drops removed mutants.</summary>
    public void Record(Mutant mutant, ulong seed)
    {
        _seeds[mutant.Name] = seed;
        IEnumerable<string> records = _seeds
            .Where(record => Mutant.Find(record.Key) is not null)
            .Select(record => string.Create(CultureInfo.InvariantCulture, $"{record.Key} {record.Value}"));
        File.WriteAllLines(_path, records.Prepend($"# Each mutant, and a seed that catches it. Written by {RefreshCommand}"));
    }
}
