using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>Times the checks of one condition, and counts them towards its fall and rise.</summary>
/// <param name="order">The check.</param>
/// <param name="presumed">Whether it counts as met at first; null lets the first check decide.</param>
internal sealed class ConditionCounter(ConditionOrder order, bool? presumed)
{
    private MonotonicTime _dueAt = MonotonicTime.DistantPast;
    private bool _isChecking;
    private bool _isOutdated;
    private bool? _result;
    private int _against;

    public ConditionOrder Order => order;

    public bool? IsMet { get; private set; } = presumed;

    /// <summary>Whether the last check agrees with <see cref="IsMet"/>, and began after the last <see cref="Doubt"/>.</summary>
    public bool IsCertain { get; private set; }

    /// <summary>Whether a check has ended that began after the last <see cref="Doubt"/>.</summary>
    public bool HasAnswered { get; private set; }

    public MonotonicTime RoseAt { get; private set; } = MonotonicTime.DistantPast;

    public void Checked(bool hasPassed) => _result = hasPassed;

    /// <summary>Checks again at once.</summary>
    public void Doubt() => (IsCertain, HasAnswered, _isOutdated, _dueAt) = (false, false, true, MonotonicTime.DistantPast);

    public void Advance(MonotonicTime now, SupervisorEffects effects)
    {
        if (_result is { } hasPassed)
        {
            _against = hasPassed == IsMet ? 0 : _against + 1;
            if (IsMet is null || _against >= (hasPassed ? order.Condition.Rise : order.Condition.Fall))
            {
                if (hasPassed != (IsMet ?? true))
                {
                    string verb = hasPassed ? "meets" : "does not meet";
                    effects.Notes.Add($"{order.Service}: this node {verb} the condition {order.Condition.Name}");
                    RoseAt = hasPassed ? now : MonotonicTime.DistantPast;
                }

                (IsMet, _against) = (hasPassed, 0);
            }

            IsCertain = _against == 0 && !_isOutdated;
            HasAnswered = !_isOutdated;
            _isChecking = false;
            _result = null;
        }

        if (!_isChecking && now >= _dueAt)
        {
            (_isChecking, _isOutdated, _dueAt) = (true, false, now + TimeSpan.FromMilliseconds(order.Condition.EveryMs ?? 0));
            effects.Conditions.Add(order);
        }
    }
}
