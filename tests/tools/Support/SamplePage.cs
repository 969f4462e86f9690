using System.Text;

namespace Cluster.Tests.Support;

/// <summary>A page of <c>docs/</c> that shows code: the code is compiled and run with the tests, and the page has to show just that.</summary>
public static class SamplePage
{
    private const string Begin = "// <sample>\n";

    /// <summary>
    /// Compares the page with the samples; with <c>CLUSTER_GOLDEN=write</c> it is written anew. In the page a sample stands behind a comment with its name.
    /// </summary>
    /// <param name="page">The page's file.</param>
    /// <param name="folder">Where the samples are: <c>NAME.cs</c>, of which the part between <c>// &lt;sample&gt;</c> and <c>// &lt;/sample&gt;</c> is shown.</param>
    /// <param name="names">The samples.</param>
    /// <returns>What is wrong, or null.</returns>
    public static string? Check(string page, string folder, params ReadOnlySpan<string> names)
    {
        string kept = File.ReadAllText(page);
        string now = kept;
        foreach (string name in names)
        {
            string text = File.ReadAllText(Path.Combine(folder, name + ".cs"));
            int from = text.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length;
            string code = text[from..text.IndexOf("// </sample>", StringComparison.Ordinal)];
            string mark = $"<!-- {name} -->\n```csharp\n";
            int start = now.IndexOf(mark, StringComparison.Ordinal);
            if (start < 0)
            {
                return $"{page} has no place for {name}";
            }

            int end = now.IndexOf("```", start + mark.Length, StringComparison.Ordinal);
            now = new StringBuilder().Append(now.AsSpan(0, start)).Append(mark).Append(code).Append(now.AsSpan(end)).ToString();
        }

        if (now == kept)
        {
            return null;
        }

        if (Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            File.WriteAllText(page, now);
            return null;
        }

        return $"{page} shows other code than {folder}: write it anew with CLUSTER_GOLDEN=write";
    }
}
