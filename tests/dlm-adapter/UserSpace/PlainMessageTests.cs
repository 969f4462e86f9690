using Cluster.Locks.UserSpace.Protocol;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>The short codec of plain locks agrees with the generated one, or leaves a message to it.</summary>
public sealed class PlainMessageTests
{
    private static readonly ulong[] s_numbers = [1, 127, 128, 1UL << 40, ulong.MaxValue];

    private readonly PlainReader _reader = new();

    [Fact]
    public void A_plain_request_has_the_generated_bytes_and_is_read_again()
    {
        string[] owners = ["", "worker", "worker", new('o', 128), ""];
        foreach ((ulong number, string owner) in s_numbers.Zip(owners))
        {
            TakeLock take = new() { Lock = number, Resource = $"r{number}", Mode = Mode.Pr, Flags = (uint)number, Owner = owner };
            ClientMessage[] messages = [new() { TakeLock = take }, new() { ReleaseLock = new() { Lock = number } }];
            foreach (ClientMessage message in messages)
            {
                Assert.Equal(message.ToByteArray(), Written(message));
                Assert.Equal(message, _reader.TryReadRequest(message.ToByteArray()));
            }
        }
    }

    [Fact]
    public void A_plain_grant_has_the_generated_bytes_and_is_read_again()
    {
        byte[] held = new byte[PlainWriter.MaxBytes], place = new byte[PlainWriter.MaxBytes];
        ulong[] tokens = [0, .. s_numbers], seals = [0, 77];
        foreach ((ulong number, ulong token, ulong seal) in
            from number in s_numbers from token in tokens from seal in seals select (number, token, seal))
        {
            Held unsealed = new() { Mode = Mode.Ex, Token = token };
            ServerMessage message = new() { Granted = new() { Lock = number, Held = new(unsealed) { Seal = seal } } };
            byte[] inner = held[..PlainWriter.WriteHeld(Mode.Ex, token, held)];

            Assert.Equal(unsealed.ToByteArray(), inner);
            Assert.Equal(message.ToByteArray(), place[..PlainWriter.WriteGranted(number, inner, seal, place)]);
            Assert.Equal(message, _reader.TryReadAnswer(message.ToByteArray()));
        }
    }

    /// <summary>By the descriptors, so a field that is added later can't be dropped unnoticed.</summary>
    [Fact]
    public void No_field_of_a_request_is_lost()
    {
        foreach (ClientMessage plain in Requests())
        {
            var kind = ClientMessage.Descriptor.FindFieldByNumber((int)plain.KindCase);
            foreach (var field in kind.MessageType.Fields.InDeclarationOrder())
            {
                ClientMessage message = plain.Clone();
                var body = (IMessage)kind.Accessor.GetValue(message);
                field.Accessor.SetValue(body, field.Accessor.GetValue(body) switch
                {
                    null => field.MessageType.Parser.ParseFrom(ByteString.Empty),
                    string => new string('é', 128),
                    ByteString => ByteString.CopyFrom(1),
                    Mode => (Mode)(-1),
                    var other => Convert.ChangeType(1, other.GetType(), null),
                });

                Assert.True(Written(message) is [] || Written(message).SequenceEqual(message.ToByteArray()), field.Name);
                Assert.Equal(message, _reader.TryReadRequest(message.ToByteArray()) ?? message);
            }
        }
    }

    [Fact]
    public void Whatever_it_reads_of_damaged_bytes_the_generated_code_reads_too()
    {
        ServerMessage granted = new() { Granted = new() { Lock = 300, Held = new() { Mode = Mode.Ex, Token = 9, Seal = 5 } } };
        int read = 0;
        foreach (byte[] whole in Requests().Append<IMessage>(granted).Select(each => each.ToByteArray()))
        {
            for (int change = 0; change < whole.Length * 256; change++)
            {
                (int at, int value) = Math.DivRem(change, 256);
                byte[] changed = [.. whole];
                changed[at] = (byte)value;
                foreach (byte[] bytes in (byte[][])[changed, changed[..(at + 1)], [.. whole, (byte)value]])
                {
                    read += Check(_reader.TryReadRequest(bytes), ClientMessage.Parser, bytes)
                        + Check(_reader.TryReadAnswer(bytes), ServerMessage.Parser, bytes);
                }
            }
        }

        Assert.InRange(read, 1000, int.MaxValue);
    }

    private static ClientMessage[] Requests() =>
    [
        new() { TakeLock = new() { Lock = 300, Resource = "name", Mode = Mode.Ex, Flags = 1, Owner = "o" } },
        new() { ReleaseLock = new() { Lock = 300 } },
    ];

    private static int Check(IMessage? read, MessageParser parser, byte[] bytes)
    {
        Assert.Equal(read is null ? null : parser.ParseFrom(bytes), read);
        return read is null ? 0 : 1;
    }

    private static byte[] Written(ClientMessage message)
    {
        byte[] place = new byte[PlainWriter.MaxBytes];
        return place[..PlainWriter.TryWrite(message, place)];
    }
}
