using System.Reflection;
using System.Runtime.ExceptionServices;
using Xunit.Sdk;
using Xunit.v3;

namespace Cluster.Tests.Runner;

/// <summary>
/// Lets a test run again if it failed with <see cref="Support.WaitTimeoutException"/>: a shared machine can stall for seconds.
/// Not for a test that checks a promise after its waits, because the run that timed out never reached that check.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class RetryAfterTimeoutAttribute : BeforeAfterTestAttribute, ITraitAttribute
{
    private Exception? _assertion;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Retry", "AfterTimeout")];

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        _assertion = null;
        AppDomain.CurrentDomain.FirstChanceException += NoteAssertion;
    }

    // A clean-up that times out replaces the exception of a failed assertion. The runner retries no test that has a warning.
    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        AppDomain.CurrentDomain.FirstChanceException -= NoteAssertion;
        if (_assertion is { } assertion)
        {
            TestContext.Current.AddWarning($"an assertion failed during the test: {assertion.Message}");
        }
    }

    private void NoteAssertion(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is IAssertionException or Support.BrokenPromiseException)
        {
            _assertion ??= thrown.Exception;
        }
    }
}
