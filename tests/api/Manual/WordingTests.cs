using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

/// <summary>Messages use the field's words, not the names that the code has for the same things (see the glossary).</summary>
public sealed partial class WordingTests
{
    private static readonly string[] s_products = ["membership", "fencing-agents", "dlm-adapter", "api"];

    private static readonly (string Pattern, string Instead)[] s_replaced =
    [
        ("life|lives", "incarnation"),
        ("patience|patient", "timeout"),
        ("farewells?", "graceful leave"),
        ("(a|the|this|its|no) stay|(the|its|their) stays", "group membership"),
        (@"let(s|ting)? (it |them |\{\} )?in", "unfence"),
        ("(a|the|no|any|this|its) way to|ways", "path"),
        ("(un)?sound", "healthy"),
        ("pulses?", "heartbeat"),
        ("found(ing|ings|ed)", "bootstrap, or recovery number"),
        ("founders?", "initial member"),
        ("calm|at rest", "idle"),
        ("abdicat(es?|ed|ing|ion)", "step down"),
        ("standoffs?", "fence race"),
        ("anew", "restart, reboot, again"),
        ("mend(s|ed|ing)?", "fix"),
        ("tell(s|ing)?|told|say(s|ing)?|said", "report, log, return, show"),
        (@"end(s|ed)? with (exit )?(code )?(\d+|\{\})", "exit with"),
        ("processors?|machine code", "CPU, NativeAOT"),
        ("somebody|nobody|anybody|everybody|whoever", "the node, process or user that is meant"),
        ("urgent (link|connection)s?", "control connection"),
        (@"(?-i:[mgif])\{\}", "member 48, generation 6, incarnation 12, operation 19"),
    ];

    private static readonly (Regex Words, string Instead)[] s_matchers =
    [
        .. s_replaced.Select(each =>
            (new Regex($@"(?<![\w-])(?:{each.Pattern})(?![\w-])", RegexOptions.IgnoreCase), each.Instead)),
    ];

    /// <summary>Texts that keep their wording, by file.</summary>
    private static readonly (string File, string Text)[] s_kept =
    [
        // Events of released feature levels.
        ("EventReasons.cs", "its daemon was started anew"),
        ("EventReasons.cs", "it joined, and {} must let it in"),

        // A thread's name.
        ("PulseThread.cs", "cluster pulse"),
    ];

    [Fact]
    public void No_message_uses_a_replaced_word()
    {
        string[] files = [.. s_products.SelectMany(SourcesIn)];
        Assert.Contains(Path.Combine("membership", "Runtime", "RuntimeLog.cs"), files);

        string[] findings =
        [
            .. from file in files
               let source = File.ReadAllText(Path.Combine(RepositoryLayout.Root, file))
               from literal in SourceStrings.Of(Justification().Replace(source, ""))
               where !s_kept.Contains((Path.GetFileName(file), literal.Text))
               from finding in Findings(literal.Text)
               select $"{file}:{literal.Line}: {finding}",
        ];

        Assert.True(findings.Length == 0, string.Join('\n', findings));
    }

    [Theory]
    [InlineData("""Log("start lockd anew");""", "anew")]
    [InlineData("""Log($"{name} is {(isOld ? "a former life" : "new")}");""", "life")]
    [InlineData("""Log($"group {name} waits for m{member}");""", "m{}")]
    [InlineData("""Log('"', @"a ""b"" c", "Nobody answers");""", "Nobody")]
    [InlineData("Log($$\"\"\"{ {{life}} } is \"sound\" here\"\"\");", "sound")]
    [InlineData("""Log($"{life} has ended"); // "a former life" """, null)]
    [InlineData("""Log("Waiting for {Life}: see --founders, 'said' and cluster_pulse_realtime");""", null)]
    [InlineData("""Problem("lost-life", "founding");""", null)]
    public void Words_are_found_in_text_but_not_in_code_or_names(string source, string? word)
    {
        string[] found = [.. SourceStrings.Of(source).SelectMany(literal => Findings(literal.Text))];

        Assert.Equal(word, found.SingleOrDefault()?.Split('\'')[1]);
    }

    private static IEnumerable<string> SourcesIn(string folder) =>
        Directory.EnumerateFiles(Path.Combine(RepositoryLayout.Root, folder), "*.cs", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(RepositoryLayout.Root, path))
            .Where(path => !path.Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj"));

    private static IEnumerable<string> Findings(string text)
    {
        // A literal without a space is a key, a code or another name, and released names keep their spelling.
        if (!text.Contains(' ', StringComparison.Ordinal))
        {
            return [];
        }

        string prose = Names().Replace(text, SourceStrings.Hole);
        return s_matchers
            .Select(each => (Match: each.Words.Match(prose), each.Instead))
            .Where(each => each.Match.Success)
            .Select(each => $"'{each.Match.Value}' (write: {each.Instead})");
    }

    /// <summary>The reason for suppressing an analyzer, which no user sees.</summary>
    [GeneratedRegex(@"Justification = ""[^""\n]*""")]
    private static partial Regex Justification();

    /// <summary>Log properties, flags, and single words in quotes.</summary>
    [GeneratedRegex(@"\{\w+(:[^}]*)?\}|--[a-z-]+|'[\w.-]+'|`[\w.-]+`")]
    private static partial Regex Names();
}
