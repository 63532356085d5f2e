using System.Text;
using Tmds.Linux;
using static MeshNet.Linux.Interop.LibcAdditions;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Files;

/// <summary>
/// Reports new entries of directories, with one thread for all of them. A directory that is removed is no longer watched; a new one
/// of the same name has to be added again.
/// </summary>
public sealed class DirectoryWatch : IDisposable
{
    /// <summary>struct inotify_event without its name.</summary>
    private const int HeaderBytes = 16;

    private const int BufferBytes = 64 * 1024;
    private const uint Arrivals = IN_CREATE | IN_MOVED_TO | IN_ONLYDIR;

    private readonly SafeDescriptor _descriptor;

    /// <summary>An eventfd that stops the thread: closing a descriptor does not wake a blocked read.</summary>
    private readonly SafeDescriptor _end;

    private readonly Action<string> _arrived;
    private readonly Action _lost;
    private readonly Action<SystemCallException> _broken;
    private readonly Dictionary<int, string> _directories = [];
    private readonly Lock _gate = new();
    private readonly Thread _thread;
    private bool _stopped;

    private DirectoryWatch(
        SafeDescriptor descriptor, SafeDescriptor end, Action<string> arrived, Action lost, Action<SystemCallException> broken)
    {
        _descriptor = descriptor;
        _end = end;
        _arrived = arrived;
        _lost = lost;
        _broken = broken;
        _thread = new(Run) { IsBackground = true, Name = "directory watch" };
        _thread.Start();
    }

    /// <summary>Opens an empty watch. The callbacks run on its thread and must not throw.</summary>
    /// <param name="arrived">Called with the path of each new entry.</param>
    /// <param name="lost">Called when the kernel dropped events: the caller must rescan.</param>
    /// <param name="broken">Called when events can no longer be read. The watch has then ended.</param>
    /// <exception cref="SystemCallException">The inotify limit is reached.</exception>
    public static DirectoryWatch Open(Action<string> arrived, Action lost, Action<SystemCallException> broken)
    {
        SafeDescriptor descriptor = new(SystemCallException.ThrowIfNegative(inotify_init1(IN_CLOEXEC), "watch directories"));
        try
        {
            SafeDescriptor end = new(SystemCallException.ThrowIfNegative(eventfd(0, EFD_CLOEXEC), "watch directories"));
            return new(descriptor, end, arrived, lost, broken);
        }
        catch
        {
            descriptor.Dispose();
            throw;
        }
    }

    /// <summary>Watches a directory. Idempotent.</summary>
    /// <returns>False when there is no such directory.</returns>
    /// <exception cref="SystemCallException">The inotify limit is reached.</exception>
    public bool Add(string directory) => Add(directory, Arrivals);

    /// <summary>Reports a file once, like a new entry, when it is next written.</summary>
    /// <returns>False when there is no such file.</returns>
    /// <exception cref="SystemCallException">The inotify limit is reached.</exception>
    public bool AddNextWrite(string file) => Add(file, IN_MODIFY | IN_ONESHOT);

    /// <summary>Ends the watch and joins its thread, so no callback runs afterwards. If a callback calls this, the thread runs until that callback returns.</summary>
    public void Dispose()
    {
        // The thread takes this lock before it closes the descriptors.
        lock (_gate)
        {
            if (!_stopped)
            {
                _stopped = true;
                WakeThread();
            }
        }

        if (Thread.CurrentThread != _thread)
        {
            _thread.Join();
        }
    }

    private bool Add(string path, uint events)
    {
        using BorrowedDescriptor used = new(_descriptor);
        lock (_gate)
        {
            int watch = inotify_add_watch(used, path, events);
            if (watch < 0)
            {
                return errno == ENOENT || errno == ENOTDIR ? false : throw new SystemCallException($"watch {path}", errno);
            }

            _directories[watch] = path;
        }

        return true;
    }

    private unsafe void WakeThread()
    {
        using BorrowedDescriptor end = new(_end);
        ulong one = 1;
        SystemCallException.ThrowIfNegative((int)write(end, &one, sizeof(ulong)), "end a watch of directories");
    }

    private void Run()
    {
        using (_descriptor)
        using (_end)
        {
            try
            {
                ReadAll();
            }
            catch (SystemCallException failure)
            {
                if (!Stop())
                {
                    _broken(failure);
                }
            }
        }
    }

    private void ReadAll()
    {
        byte[] buffer = new byte[BufferBytes];
        while (WaitForEvents())
        {
            Dispatch(buffer.AsSpan(0, ReadInto(buffer)));
        }
    }

    /// <returns>Whether it was stopped before.</returns>
    private bool Stop()
    {
        lock (_gate)
        {
            bool was = _stopped;
            _stopped = true;
            return was;
        }
    }

    /// <returns>False when the watch has been ended.</returns>
    private unsafe bool WaitForEvents()
    {
        using BorrowedDescriptor watched = new(_descriptor);
        using BorrowedDescriptor end = new(_end);
        pollfd* waited = stackalloc pollfd[]
        {
            new() { fd = watched, events = POLLIN },
            new() { fd = end, events = POLLIN },
        };
        int ready;
        do
        {
            ready = LibcAdditions.poll(waited, 2, -1);
        }
        while (ready < 0 && errno == EINTR);
        SystemCallException.ThrowIfNegative(ready, "wait for a directory's events");
        return waited[1].revents == 0;
    }

    private unsafe int ReadInto(byte[] buffer)
    {
        using BorrowedDescriptor used = new(_descriptor);
        fixed (byte* bytes = buffer)
        {
            int length;
            do
            {
                length = (int)read(used, bytes, BufferBytes);
            }
            while (length < 0 && errno == EINTR);
            return SystemCallException.ThrowIfNegative(length, "read a directory's events");
        }
    }

    private void Dispatch(ReadOnlySpan<byte> events)
    {
        while (events.Length >= HeaderBytes)
        {
            int watch = MemoryMarshal.Read<int>(events);
            uint mask = MemoryMarshal.Read<uint>(events[4..]);
            int nameBytes = MemoryMarshal.Read<int>(events[12..]);
            string name = Encoding.UTF8.GetString(events.Slice(HeaderBytes, nameBytes)).TrimEnd('\0');
            events = events[(HeaderBytes + nameBytes)..];
            if ((mask & IN_Q_OVERFLOW) != 0)
            {
                _lost();
            }
            else if (Directory(watch, forget: (mask & IN_IGNORED) != 0) is { } directory
                && (name.Length != 0 || (mask & IN_MODIFY) != 0))
            {
                _arrived(Path.Combine(directory, name));
            }
        }
    }

    private string? Directory(int watch, bool forget)
    {
        lock (_gate)
        {
            string? directory = _directories.GetValueOrDefault(watch);
            if (forget)
            {
                _directories.Remove(watch);
            }

            return directory;
        }
    }
}
