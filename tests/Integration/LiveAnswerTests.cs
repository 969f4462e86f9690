using System.Net;
using Cluster.Api.Contract;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>Tests outlast a daemon's slow main loop, and see every other answer.</summary>
public sealed class LiveAnswerTests
{
    [Theory]
    [InlineData(ProblemTypes.NotLive, "The daemon's main loop did not respond in time.", HttpStatusCode.OK)]
    [InlineData(ProblemTypes.NotLive, "This node's daemon is stopping.", HttpStatusCode.ServiceUnavailable)]
    [InlineData(ProblemTypes.NotReady, "There is no quorum.", HttpStatusCode.ServiceUnavailable)]
    public async Task Only_the_answer_of_a_slow_loop_has_the_request_repeated(string type, string detail, HttpStatusCode seen)
    {
        string problem = $$"""{"type":"{{type}}","detail":"{{detail}}"}""";
        int requests = 0;

        using HttpResponseMessage answer = await LiveAnswer.SendAsync(() => Task.FromResult(++requests < 3
            ? new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { Content = new StringContent(problem) }
            : new HttpResponseMessage(HttpStatusCode.OK)));

        Assert.Equal(seen, answer.StatusCode);
    }
}
