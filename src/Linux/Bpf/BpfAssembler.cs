namespace MeshNet.Linux.Bpf;

/// <summary>Assembles an eBPF program (RFC 9669), one instruction per call. Jumps go forward only, to labels that are marked later.</summary>
internal sealed class BpfAssembler
{
    private readonly List<ulong> _instructions = [];
    private readonly List<(int From, string To)> _jumps = [];

    /// <summary>Loads a field of a structure or of the stack into a register.</summary>
    public void Load(BpfSize size, BpfRegister to, BpfRegister from, short offset) => Add(0x61 | (byte)size, to, from, offset, 0);

    public void Store(BpfSize size, BpfRegister to, short offset, BpfRegister from) => Add(0x63 | (byte)size, to, from, offset, 0);

    public void Store(BpfSize size, BpfRegister to, short offset, int value) => Add(0x62 | (byte)size, to, default, offset, value);

    /// <summary>Adds a register to a 64-bit field, atomically.</summary>
    public void AddTo(BpfRegister to, short offset, BpfRegister from) => Add(0xdb, to, from, offset, 0);

    public void Copy(BpfRegister to, BpfRegister from) => Add(0xbf, to, from, 0, 0);

    public void Set(BpfRegister to, int value) => Add(0xb7, to, default, 0, value);

    public void Compute(BpfRegister register, BpfOperation operation, int value) => Add(0x07 | (byte)operation, register, default, 0, value);

    public void Compute(BpfRegister register, BpfOperation operation, BpfRegister other) => Add(0x0f | (byte)operation, register, other, 0, 0);

    /// <summary>Clears the register's upper 32 bits.</summary>
    public void Keep32(BpfRegister register) => Add(0xbc, register, register, 0, 0);

    public void ToBigEndian16(BpfRegister register) => Add(0xdc, register, default, 0, 16);

    public void PointAtStack(BpfRegister register, int offset)
    {
        Copy(register, BpfRegister.R10);
        Compute(register, BpfOperation.Add, offset);
    }

    /// <summary>Loads a map reference, which takes two instructions.</summary>
    public void SetMap(BpfRegister to, int descriptor)
    {
        Add(0x18, to, (BpfRegister)1, 0, descriptor);
        _instructions.Add(0);
    }

    /// <summary>Calls a helper. Arguments are in R1 to R5, which are clobbered; the result is in R0.</summary>
    public void Call(BpfFunction function) => Add(0x85, default, default, 0, (int)function);

    public void Exit() => Add(0x95, default, default, 0, 0);

    public void Jump(string place) => Jump(0x05, default, default, 0, place);

    public void JumpIf(BpfRegister register, BpfTest test, int value, string place) => Jump((byte)(0x05 | (byte)test), register, default, value, place);

    public void JumpIf(BpfRegister register, BpfTest test, BpfRegister other, string place) => Jump((byte)(0x0d | (byte)test), register, other, 0, place);

    /// <summary>Compares the lower 32 bits only.</summary>
    public void JumpIf32(BpfRegister register, BpfTest test, int value, string place) => Jump((byte)(0x06 | (byte)test), register, default, value, place);

    /// <summary>Puts a label on the next instruction.</summary>
    public void Mark(string place)
    {
        foreach ((int from, _) in _jumps.Where(jump => jump.To == place))
        {
            _instructions[from] |= (ulong)(_instructions.Count - from - 1) << 16;
        }

        _jumps.RemoveAll(jump => jump.To == place);
    }

    /// <exception cref="InvalidOperationException">A jump's label was never marked.</exception>
    public ulong[] Finish() => _jumps is [var (_, place), ..]
        ? throw new InvalidOperationException($"The label {place} is not marked after a jump to it.")
        : [.. _instructions];

    private void Jump(byte code, BpfRegister register, BpfRegister other, int value, string place)
    {
        _jumps.Add((_instructions.Count, place));
        Add(code, register, other, 0, value);
    }

    private void Add(int code, BpfRegister to, BpfRegister from, short offset, int value) =>
        _instructions.Add((byte)code | ((ulong)to << 8) | ((ulong)from << 12) | ((ulong)(ushort)offset << 16) | ((ulong)(uint)value << 32));
}

/// <summary>Every call clobbers R0 to R5. R10 is the frame pointer, with the 512-byte stack below it.</summary>
internal enum BpfRegister : byte
{
    R0,
    R1,
    R2,
    R3,
    R4,
    R5,
    R6,
    R7,
    R8,
    R9,
    R10,
}

/// <summary>The width of a load or store.</summary>
internal enum BpfSize : byte
{
    Bits32 = 0x00,
    Bits16 = 0x08,
    Bits8 = 0x10,
    Bits64 = 0x18,
}

/// <summary>64-bit ALU operations.</summary>
internal enum BpfOperation : byte
{
    Add = 0x00,
    Multiply = 0x20,
    Or = 0x40,
    And = 0x50,
    ShiftLeft = 0x60,
    ShiftRight = 0x70,
    Xor = 0xa0,
}

/// <summary>Unsigned comparisons.</summary>
internal enum BpfTest : byte
{
    IsEqual = 0x10,
    IsAbove = 0x20,
    IsOther = 0x50,
    IsBelow = 0xa0,
}

/// <summary>eBPF helper functions, by their numbers in linux/bpf.h.</summary>
internal enum BpfFunction
{
    LookUp = 1,
    Update = 2,
    Random = 7,
    StoreBytes = 9,
    AdjustHeaderChecksum = 10,
    AdjustTransportChecksum = 11,
    SendCopy = 13,
    Redirect = 23,
    LoadBytes = 26,
    ChangeType = 32,
    Hash = 34,
    SetHash = 48,
    AdjustRoom = 50,
    IPsecState = 66,
    ChecksumLevel = 135,

    /// <summary>Redirects to a veth's peer in another namespace, bypassing the backlog queue.</summary>
    RedirectPeer = 155,
    CoarseTime = 160,
}
