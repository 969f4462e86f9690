namespace Cluster.Benchmarks.Scale;

/// <summary>Who keeps idle daemons company while they are measured.</summary>
internal interface IIdleCompany : IDisposable
{
    /// <summary>Returns when every daemon says that the company is there.</summary>
    /// <param name="api">Asks the daemons.</param>
    /// <param name="patience">How long it may take to come; zero for one look.</param>
    /// <exception cref="InvalidOperationException">It is not there: what is measured would not be what it is called.</exception>
    Task RequireAsync(BenchApi api, TimeSpan patience);
}
