namespace Cluster.Tests.KubernetesSimulator;

/// <summary>What goes wrong. May be changed while the server runs; each fault is off by default and deterministic.</summary>
public sealed class ApiFaults
{
    /// <summary>Answers so many requests with 503.</summary>
    public int Unavailable { get; set; }

    /// <summary>Answers so many requests with 429.</summary>
    public int Throttled { get; set; }

    /// <summary>All requests but watches wait for this.</summary>
    public Task AnswersAfter { get; set; } = Task.CompletedTask;

    /// <summary>For so long a webhook holds each deletion.</summary>
    public TimeSpan DeletionTakes { get; set; }

    /// <summary>A controller removes the taints of a Node that is Ready.</summary>
    public bool UntaintsReadyNodes { get; set; }

    /// <summary>Lets somebody else change the node just before so many patches.</summary>
    public int Conflicts { get; set; }

    /// <summary>Runs between a client's read of a node and its patch.</summary>
    public Action? BeforePatch { get; set; }

    /// <summary>What the account may not do, as <c>patch nodes</c>.</summary>
    public IReadOnlyList<string> Forbidden { get; set; } = [];

    /// <summary>The storage never confirms that a volume is detached.</summary>
    public bool NeverDetaches { get; set; }

    /// <summary>How many lists of attachments are asked for before the storage has confirmed.</summary>
    public int DetachTakes { get; set; } = 2;

    /// <summary>Deleted pods stay, as those with a finalizer do.</summary>
    public bool PodsStay { get; set; }

    /// <summary>A controller makes so many new pods on the node when one is deleted.</summary>
    public int Replacements { get; set; }

    /// <summary>Answers lists with something that is no list.</summary>
    public bool ListsAreBroken { get; set; }

    /// <summary>Somebody takes the taint off as soon as the last volume is detached.</summary>
    public bool TaintIsTakenOff { get; set; }
}
