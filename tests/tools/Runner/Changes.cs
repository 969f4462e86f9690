using System.Text.RegularExpressions;

namespace Cluster.Tests.Runner;

/// <summary>Which suites changed files can affect, by the references between the projects in the working directory.</summary>
internal sealed partial class Changes
{
    /// <summary>The distance of a suite that can be affected, though not through what it is there to test.</summary>
    private const int Far = 100;

    private readonly string[] _files;
    private readonly string[] _projects = [.. ProjectsIn("Cluster.sln")];

    /// <summary>For each affected project, the references that lie between it and a changed one.</summary>
    private readonly Dictionary<string, int> _steps = [];

    /// <summary>The namespace and the name of each changed C# file of the tests.</summary>
    private readonly (string Namespace, string Name)[] _tests;

    /// <param name="files">Relative to the working directory. Some may have been deleted.</param>
    public Changes(string[] files)
    {
        _files = files;
        _tests =
        [
            .. files.Where(file => Begins(file, "tests/") && Path.GetExtension(file) == ".cs" && File.Exists(file))
                .Select(file => (Namespace().Match(File.ReadAllText(file)).Value, Path.GetFileName(file).Split('.')[0])),
        ];
        string[] reached =
            [.. _projects.Where(project => files.Any(file => ProjectOf(file) == project || Links(project, file)))];
        for (int step = 0; reached.Length > 0; step++)
        {
            Array.ForEach(reached, project => _steps[project] = step);
            reached = [.. _projects.Except(_steps.Keys).Where(project => ProjectsIn(project).Any(_steps.ContainsKey))];
        }
    }

    /// <returns>0 if the suite or its subject has changed, more the less it has to do with that; null if nothing.</returns>
    public int? DistanceTo(Suite suite)
    {
        string[] subjects = [.. suite.Classes.SelectMany(Tables.SubjectsOf).Distinct()];
        if (suite.Classes.Any(HasChanged) || subjects.Any(subject => _files.Any(file => Begins(file, subject))))
        {
            return 0;
        }

        // Any test may read a file that is in no project, such as a script, a page of the manual or a setting of the build.
        return _files.Any(file => ProjectOf(file) is null)
            || _steps.Keys.Any(project => Path.GetFileNameWithoutExtension(project) == suite.Program.Name)
            ? subjects.Select(subject => 1 + _steps.GetValueOrDefault(ProjectOf(subject) ?? "", Far)).Append(Far).Min()
            : null;
    }

    private static bool Begins(string text, string prefix) => text.StartsWith(prefix, StringComparison.Ordinal);

    private static IEnumerable<string> ProjectsIn(string file) => PathsIn(file, ProjectPath());

    private static bool Links(string project, string file) => PathsIn(project, LinkedSource()).Any(path => Begins(file, path));

    private static IEnumerable<string> PathsIn(string file, Regex pattern) => pattern.Matches(File.ReadAllText(file))
        .Select(match => Path.GetRelativePath(".", Path.Combine(Path.GetDirectoryName(file)!, match.Value.Replace('\\', '/'))));

    [GeneratedRegex("(?<=\")[^\"]+\\.csproj(?=\")")]
    private static partial Regex ProjectPath();

    [GeneratedRegex("(?<=<Compile Include=\")[^\"*]+")]
    private static partial Regex LinkedSource();

    [GeneratedRegex(@"(?<=^namespace )[\w.]+", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    /// <summary>Whether its file has changed, or a helper in its namespace.</summary>
    private bool HasChanged(string testClass) => _tests.Any(file => file.Name.EndsWith("Tests", StringComparison.Ordinal)
        ? testClass == $"{file.Namespace}.{file.Name}"
        : testClass[..testClass.LastIndexOf('.')] == file.Namespace);

    private string? ProjectOf(string path) => _projects.Where(project => Begins(path, Path.GetDirectoryName(project) + "/"))
        .MaxBy(project => project.LastIndexOf('/'));
}
