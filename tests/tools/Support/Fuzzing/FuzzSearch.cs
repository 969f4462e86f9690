namespace Cluster.Tests.Support.Fuzzing;

/// <summary>Mutates inputs and keeps those that take a new path, until one breaks a rule. The same seed tries the same.</summary>
public sealed class FuzzSearch(IFuzzTarget target, int seed)
{
    // For all that a check does with one input, which is to decode and encode it several times.
    private const long MaxAllocatedBytes = 512 * 1024;
    private const long MaxAllocatedPerInputByte = 512;
    private static readonly TimeSpan HangTimeout = TimeSpan.FromSeconds(30);

    private readonly TracedCopy _copy = new(target);
    private volatile byte[] _input = [];
    private long _executions;
    private int _seedEdges;
    private int _kept;
    private string? _failure;

    /// <summary>Inputs to try before the target's seeds.</summary>
    public IReadOnlyList<byte[]> First { get; init; } = [];

    /// <param name="goesOn">Gets the number of executions so far.</param>
    public FuzzReport Run(Func<long, bool> goesOn)
    {
        // A thread of its own, which can be abandoned in an endless loop.
        Task search = Task.Factory.StartNew(
            () => Search(goesOn), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        for (long before = -1; !search.Wait(HangTimeout); before = Volatile.Read(ref _executions))
        {
            if (before == Volatile.Read(ref _executions))
            {
                _failure = Describe(_input, $"no result within {HangTimeout.TotalSeconds} s");
                break;
            }
        }

        return new FuzzReport(_executions, _seedEdges, _copy.Edges, _kept, _failure);
    }

    private void Search(Func<long, bool> goesOn)
    {
        List<byte[]> corpus = [.. First, .. _copy.Target.Seeds()];
        corpus.ForEach(input => Try(input));
        _seedEdges = _copy.Edges;
        var mutator = new ByteMutator(seed);
        while (_failure is null && goesOn(_executions))
        {
            byte[] input = mutator.Next(corpus);
            if (Try(input))
            {
                corpus.Add(input);
                _kept++;
            }
        }
    }

    /// <summary>Whether the input took a new path.</summary>
    private bool Try(byte[] input)
    {
        _executions++;
        _copy.BeginInput();
        Exception? fault = Execute(input, out long allocated);
        bool isNew = _copy.EndInput();
        long allowed = MaxAllocatedBytes + (MaxAllocatedPerInputByte * input.Length);
        if (fault is null && allocated > allowed)
        {
            // The first use of a type allocates its static data; only what recurs is the input's doing.
            fault = Execute(input, out allocated);
        }

        if (fault is not null)
        {
            _failure ??= Describe(Shrink(input, ref fault), fault.ToString());
        }
        else if (allocated > allowed)
        {
            _failure ??= Describe(input, $"{allocated} bytes were allocated; at most {allowed} are allowed");
        }

        return isNew;
    }

    private Exception? Execute(byte[] input, out long allocated)
    {
        _input = input;
        long before = GC.GetAllocatedBytesForCurrentThread();
        Exception? fault = null;
        try
        {
            _copy.Target.Check(input);
        }
        catch (Exception thrown)
        {
            fault = thrown;
        }

        allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return fault;
    }

    private byte[] Shrink(byte[] input, ref Exception fault)
    {
        for (int cut = input.Length / 2; cut > 0; cut /= 2)
        {
            for (int at = input.Length - cut; at >= 0; at -= cut)
            {
                byte[] shorter = [.. input[..at], .. input[(at + cut)..]];
                if (Execute(shorter, out _) is { } same && same.GetType() == fault.GetType())
                {
                    (input, fault) = (shorter, same);
                }
            }
        }

        return input;
    }

    private string Describe(byte[] input, string fault) =>
        $"{fault}\nRepeat it with: ./cluster fuzz {target.Name} --input '{Convert.ToHexString(input)}'";
}
