namespace Cluster.DotNext;

/// <summary>
/// The requests of one election or pre-vote. DotNext waits for every voter, so a frozen leader would cost two timeouts: once a
/// majority has granted, those who have not answered count as refusing.
/// </summary>
/// <param name="replica">The node.</param>
/// <param name="term">The term that is asked about.</param>
/// <param name="mayStand">False: nobody is asked, and every vote counts as refused.</param>
/// <param name="deadline">When those who have not answered count as refusing.</param>
internal sealed class Ballot(Replica replica, Term term, bool mayStand, MonotonicTime deadline)
{
    private readonly Dictionary<NodeId, TaskCompletionSource<bool>> _asked = [];
    private readonly HashSet<NodeId> _granted = [replica.Self];
    private readonly bool _mayStand = mayStand;
    private readonly List<RaftMessage> _requests = [];
    private MonotonicTime _askedAt = replica.Now;

    public Term Term => term;

    public MonotonicTime BeganAt { get; } = replica.Now;

    public MonotonicTime Deadline { get; set; } = deadline;

    public bool IsOpen { get; private set; } = mayStand;

    /// <summary>A majority has granted, and the deadline has not passed.</summary>
    public bool IsWon => _mayStand && replica.Now < Deadline && replica.Log.Configuration.IsDecidedBy(_granted.Contains);

    public bool HasAsked(NodeId voter) => _asked.ContainsKey(voter);

    public bool HasGranted(NodeId voter) => _mayStand && _granted.Contains(voter);

    /// <summary>Whether this node's log ends where that of a rival's request does.</summary>
    public bool AsksWithLogOf(in RaftMessage rival) =>
        _requests is [var own, ..] && own.Index == rival.Index && own.LogTerm == rival.LogTerm;

    public Task<bool> Ask(in RaftMessage request)
    {
        var answer = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        _asked[request.To] = answer;
        if (request.To == replica.Self)
        {
            answer.SetResult(_mayStand);
            CloseIfWon();
        }
        else if (IsOpen)
        {
            _askedAt = replica.Now;
            _requests.Add(request);
            replica.Log.Send(request);
        }
        else
        {
            answer.SetResult(false);
        }

        return answer.Task;
    }

    public void Take(NodeId voter, bool isGranted)
    {
        if (!_asked.TryGetValue(voter, out TaskCompletionSource<bool>? answer) || !answer.TrySetResult(isGranted))
        {
            return;
        }

        if (isGranted)
        {
            _granted.Add(voter);
            CloseIfWon();
        }
    }

    public void Tick()
    {
        if (IsOpen && replica.Now >= Deadline)
        {
            Close();
        }
    }

    /// <summary>Asks those again whose answer is missing, twice a heartbeat interval.</summary>
    public void Repeat()
    {
        if (IsOpen && replica.Now >= _askedAt + (replica.Options.HeartbeatInterval / 2))
        {
            _askedAt = replica.Now;
            _requests.FindAll(request => !_asked[request.To].Task.IsCompleted).ForEach(request => replica.Log.Send(request));
        }
    }

    public void Close()
    {
        IsOpen = false;
        foreach (TaskCompletionSource<bool> answer in _asked.Values)
        {
            answer.TrySetResult(false);
        }
    }

    private void CloseIfWon()
    {
        if (Mutants.IsOn(replica.Mutations, DotNextMutations.WaitsForAllVotes))
        {
            return;
        }

        if (replica.Log.Configuration.IsDecidedBy(_granted.Contains))
        {
            Close();
        }
    }
}
