namespace Cluster.Tests.Support.Kubernetes;

/// <summary>A file on storage that all workers share. Each writer keeps appending a line that names it.</summary>
public sealed class SharedLog(string folder, string name)
{
    /// <summary>The storage, as a worker sees it.</summary>
    public const string OnWorkers = "/host/shared";

    public SharedLog(KubeGuests guests, string name)
        : this(guests.Machines.Local.SharedFolder, name)
    {
    }

    /// <summary>A writer, for a container that has the storage at <c>/data</c> and its Node's name in <c>NODE</c>.</summary>
    public string Script =>
        $"trap exit TERM; read id </proc/sys/kernel/random/uuid; while echo $NODE $id >>/data/{name}; do sleep 0.5; done";

    public IReadOnlyList<string> Lines
    {
        get
        {
            string file = Path.Combine(folder, name);
            return File.Exists(file) ? File.ReadAllLines(file) : [];
        }
    }

    /// <summary>The worker that wrote last; empty before the first line.</summary>
    public string LastWorker => Lines is [.., var last] ? last.Split(' ')[0] : "";

    /// <summary>Whether a writer wrote again after a later one had begun.</summary>
    public bool HasOverlap
    {
        get
        {
            IReadOnlyList<string> lines = Lines;
            return lines.Where((line, at) => at == 0 || lines[at - 1] != line).Count() != lines.Distinct().Count();
        }
    }
}
