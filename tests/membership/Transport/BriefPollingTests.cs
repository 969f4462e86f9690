namespace Cluster.Transport.Tests;

public sealed class BriefPollingTests
{
    [Fact]
    public void A_sender_that_runs_only_while_the_reader_sleeps_is_seldom_polled_for()
    {
        const int Waits = 10_000;
        BriefPolling polling = new();
        HashSet<int> polled = [];
        for (int wait = 0; wait < Waits; wait++)
        {
            Assert.Equal(1, polling.Wait(wait, Poll));
        }

        Assert.InRange(polled.Count, 0, Waits / 100);

        int Poll(int wait, int timeoutMs)
        {
            if (timeoutMs != 0)
            {
                return 1;
            }

            polled.Add(wait);
            return 0;
        }
    }
}
