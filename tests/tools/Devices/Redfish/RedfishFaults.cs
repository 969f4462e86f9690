namespace Cluster.Tests.RedfishSimulator;

/// <summary>What goes wrong. May be changed while the service runs; each fault is off by default and deterministic.</summary>
public sealed class RedfishFaults
{
    /// <summary>Accepts ForceOff and leaves the power on.</summary>
    public bool StaysOn { get; set; }

    /// <summary>Ignores so many orders to power off (it says that it took them), then obeys.</summary>
    public int OffOrdersLost { get; set; }

    /// <summary>How long after the order the power really goes off; PowerState is PoweringOff meanwhile.</summary>
    public TimeSpan OffTakes { get; set; }

    /// <summary>What PowerState says instead of the truth: JSON, e.g. <c>null</c> or <c>"PoweringOff"</c>.</summary>
    public string? PowerStateJson { get; set; }

    /// <summary>Says PowerState twice in one answer: as it is, and Off.</summary>
    public bool SaysPowerStateTwice { get; set; }

    /// <summary>Answers orders with 202 and a task.</summary>
    public bool MakesTasks { get; set; }

    /// <summary>How long a task runs.</summary>
    public TimeSpan TaskTakes { get; set; }

    /// <summary>So many tasks end with an exception and without effect.</summary>
    public int TasksThatFail { get; set; }

    /// <summary>Tasks run for ever and have no effect.</summary>
    public bool TasksNeverEnd { get; set; }

    /// <summary>Shows the task itself instead of a monitor, always with 200.</summary>
    public bool ShowsTaskForMonitor { get; set; }

    /// <summary>Forgets a session after so many requests in it; 0 never.</summary>
    public int ForgetSessionAfter { get; set; }

    /// <summary>Answers so many requests with 503.</summary>
    public int BusyAnswers { get; set; }

    /// <summary>How long it then asks to be left alone, in seconds.</summary>
    public int RetryAfterSeconds { get; set; }

    /// <summary>Refuses so many orders with 409 ResourceInUse.</summary>
    public int ConflictingOrders { get; set; }

    /// <summary>Refuses to power off what is off, as some services do.</summary>
    public bool RefusesWhatIsSo { get; set; }

    /// <summary>Carries an order out and never answers it.</summary>
    public bool LosesAnswersToOrders { get; set; }

    /// <summary>Has no SessionService.</summary>
    public bool HasNoSessions { get; set; }

    /// <summary>Status and message key with which it says that its session table is full; an empty key for no body.</summary>
    public (int Status, string Key) NoRoom { get; set; } = (503, "SessionLimitExceeded");

    /// <summary>Knows no basic authentication.</summary>
    public bool RefusesBasic { get; set; }

    /// <summary>Wants the password changed before anything else.</summary>
    public bool WantsNewPassword { get; set; }

    /// <summary>Answers what an account may not see with 401 instead of 403.</summary>
    public bool TakesForbiddenForUnknown { get; set; }

    /// <summary>The values of ResetType that it allows.</summary>
    public IReadOnlyList<string> AllowedResets { get; set; } = ["On", "ForceOff", "GracefulShutdown", "ForceRestart", "Nmi", "PushPowerButton"];

    /// <summary>Says them in an ActionInfo only.</summary>
    public bool UsesActionInfo { get; set; }

    /// <summary>Links to an ActionInfo that does not exist.</summary>
    public bool LacksActionInfo { get; set; }

    /// <summary>Does not say them.</summary>
    public bool HidesAllowedResets { get; set; }

    /// <summary>Has no Reset at all.</summary>
    public bool HasNoReset { get; set; }

    /// <summary>Which path is answered badly; null for none. <c>*</c> stands for all.</summary>
    public string? BadPath { get; set; }

    /// <summary>How.</summary>
    public BadAnswer BadAnswer { get; set; }

    /// <summary>Where a redirection goes.</summary>
    public string RedirectTo { get; set; } = "";

    /// <summary>Repeats what it was sent in the body and Authorization of each error.</summary>
    public bool RepeatsSecrets { get; set; }

    /// <summary>Shows the service root to nobody who is not logged in.</summary>
    public bool HidesRoot { get; set; }

    /// <summary>Ends each link with a slash, and redirects to it.</summary>
    public bool WantsSlashes { get; set; }

    /// <summary>Names another host in each Location.</summary>
    public string? LocationOrigin { get; set; }

    /// <summary>Compresses each answer, asked or not.</summary>
    public bool AnswersInGzip { get; set; }

    /// <summary>Leaves Members@odata.count out, and gives Members page by page.</summary>
    public bool GivesMembersInPages { get; set; }
}
