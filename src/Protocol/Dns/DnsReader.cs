using System.Buffers.Binary;

namespace MeshNet.Protocol.Dns;

/// <summary>Parses an untrusted DNS message. Methods return false on truncated or malformed input, and never throw.</summary>
public ref struct DnsReader(ReadOnlySpan<byte> message, int position = 0)
{
    private const int LabelBytesMax = 63;
    private const int NameBytesMax = 255;

    private readonly ReadOnlySpan<byte> _message = message;

    public int Position { get; private set; } = position;

    public bool TryReadUInt16(out ushort value)
    {
        value = 0;
        if (_message.Length - Position < 2)
        {
            return false;
        }

        value = BinaryPrimitives.ReadUInt16BigEndian(_message[Position..]);
        Position += 2;
        return true;
    }

    public bool TryReadUInt32(out uint value)
    {
        value = 0;
        if (_message.Length - Position < 4)
        {
            return false;
        }

        value = BinaryPrimitives.ReadUInt32BigEndian(_message[Position..]);
        Position += 4;
        return true;
    }

    public bool TryReadBytes(int count, out ReadOnlySpan<byte> bytes)
    {
        bytes = default;
        if (_message.Length - Position < count)
        {
            return false;
        }

        bytes = _message.Slice(Position, count);
        Position += count;
        return true;
    }

    /// <summary>
    /// Reads a name, compressed or not (RFC 1035 section 4.1.4), into lower-case text without the final dot. A byte that is not
    /// printable ASCII, a dot within a label and a backslash become <c>\DDD</c> (section 5.1), so that they never look like another name.
    /// </summary>
    /// <param name="text">Has room for <see cref="DnsName.CharactersMax"/>.</param>
    public bool TryReadName(scoped Span<char> text, out int characters)
    {
        characters = 0;
        int at = Position;
        // A compression pointer must point before the labels that it ends, and not into the header, which rules out loops.
        int pointerLimit = Position;
        int bytes = 1;
        bool jumped = false;
        while (true)
        {
            if (at >= _message.Length)
            {
                return false;
            }

            byte length = _message[at];
            if (length == 0)
            {
                break;
            }

            if (length >= 0xC0)
            {
                if (at + 1 >= _message.Length)
                {
                    return false;
                }

                int target = BinaryPrimitives.ReadUInt16BigEndian(_message[at..]) & 0x3FFF;
                if (target < DnsHeader.Bytes || target >= pointerLimit)
                {
                    return false;
                }

                if (!jumped)
                {
                    Position = at + 2;
                }

                jumped = true;
                at = pointerLimit = target;
                continue;
            }

            bytes += 1 + length;
            if (length > LabelBytesMax || bytes > NameBytesMax || at + 1 + length > _message.Length)
            {
                return false;
            }

            characters = AppendLabel(text, characters, _message.Slice(at + 1, length));
            at += 1 + length;
        }

        if (!jumped)
        {
            Position = at + 1;
        }

        return true;
    }

    private static int AppendLabel(Span<char> text, int end, ReadOnlySpan<byte> label)
    {
        if (end > 0)
        {
            text[end++] = '.';
        }

        foreach (byte value in label)
        {
            if (value is <= 0x20 or >= 0x7F or (byte)'.' or (byte)'\\')
            {
                text[end++] = '\\';
                _ = value.TryFormat(text[end..], out int digits, "D3", CultureInfo.InvariantCulture);
                end += digits;
            }
            else
            {
                text[end++] = char.ToLowerInvariant((char)value);
            }
        }

        return end;
    }
}
