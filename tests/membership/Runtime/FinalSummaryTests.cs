using Cluster.Membership;
using Cluster.Runtime.MemberSocket;

namespace Cluster.Runtime.Tests;

public sealed class FinalSummaryTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly byte[] _stamp = LockSummary.StampOf(new MemberId(7), "key");

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2047)]
    [InlineData(2048)]
    [InlineData(LockSummary.Bytes)]
    public void The_bitmap_of_the_file_reaches_the_other_members(int bits)
    {
        byte[] bitmap = new byte[LockSummary.Bytes];
        bitmap.AsSpan(LockSummary.Bytes - bits).Fill(0x80);
        File.WriteAllBytes(_path, bitmap.Concat(_stamp).ToArray());

        Assert.Equal(bitmap, LockSummary.Decode(FinalSummary.Read(_path, _stamp)));
    }

    [Fact]
    public void A_file_that_is_empty_or_missing_or_of_another_member_rules_nothing_out()
    {
        Assert.Equal(LockSummary.Anything, FinalSummary.Read(_path, _stamp));
        Assert.Equal(LockSummary.Anything, FinalSummary.Read($"{_path}.missing", _stamp));
        File.WriteAllBytes(_path, new byte[LockSummary.Bytes].Concat(LockSummary.StampOf(new MemberId(8), "key")).ToArray());
        Assert.Equal(LockSummary.Anything, FinalSummary.Read(_path, _stamp));
    }

    [Theory]
    [InlineData("")]
    [InlineData(LockSummary.Anything)]
    [InlineData("s!")]
    [InlineData("sAA==")]
    [InlineData("s//8=")]
    public void Nor_does_a_text_that_is_no_bitmap(string text) => Assert.Null(LockSummary.Decode(text));
}
