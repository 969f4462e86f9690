
namespace Cluster.Membership.Tests;

/// <summary>The literals are what releases have stored. Do not reword them.</summary>
public sealed class StoredTextTests
{
    private const string KeyReused = "the idempotency key was used before for another request (operation 7); use a new key";

    [Theory]
    [InlineData(OutcomeCode.Conflict, KeyReused, true)]
    [InlineData(OutcomeCode.Malformed, KeyReused, false)]
    [InlineData(OutcomeCode.Conflict, $"another operation has the reason '{KeyReused}'", false)]
    public void A_reused_key_is_recognized(OutcomeCode code, string detail, bool isReused) =>
        Assert.Equal(isReused, StoredText.IsKeyReused(new CommandOutcome(code, 1, 0, detail)));

    [Fact]
    public void An_attempt_that_a_join_ended_keeps_its_detail() =>
        Assert.Equal("the node joined before the attempt was reported", AttemptFailures.JoinedFirst);

    [Fact]
    public void The_devices_of_an_attempt_are_separated() => Assert.Equal(["pdu-a", "pdu-b"], StoredText.Devices("pdu-a, pdu-b"));
}
