using System.Collections.Concurrent;
using Tmds.Linux;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Host;

/// <summary>Serves any number of UDP sockets on one epoll thread. Replies are sent inline, since waking another thread takes longer than replying.</summary>
public sealed unsafe class DatagramLoop : IDisposable
{
    private const int DatagramBytesMax = 4096;

    /// <summary>struct sockaddr_in6.</summary>
    private const int SenderBytesMax = 28;

    private const int EventsMax = 64;

    /// <summary>The most datagrams read from one socket before the others get a turn.</summary>
    private const int TurnMax = 32;

    private readonly ConcurrentDictionary<ulong, Served> _served = new();
    private readonly SafeDescriptor _poll;

    /// <summary>An eventfd, written once to stop the loop.</summary>
    private readonly SafeDescriptor _end;

    private readonly Thread _thread;
    private ulong _lastNumber;

    /// <exception cref="SystemCallException">This process has no descriptors left.</exception>
    public DatagramLoop()
    {
        _poll = new SafeDescriptor(SystemCallException.ThrowIfNegative(epoll_create1(EPOLL_CLOEXEC), "wait for datagrams"));
        _end = new SafeDescriptor(SystemCallException.ThrowIfNegative(eventfd(0, EFD_CLOEXEC), "wait for datagrams"));
        Watch(_end, 0);
        _thread = new Thread(Run) { IsBackground = true, Name = "datagrams" };
        _thread.Start();
    }

    /// <summary>Serves a socket until the result is disposed of. Do not close the socket before that.</summary>
    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public IDisposable Serve(Socket socket, IDatagramAnswerer answerer)
    {
        ArgumentNullException.ThrowIfNull(socket);
        ulong number = Interlocked.Increment(ref _lastNumber);
        Served served = new(this, number, socket.SafeHandle, answerer);
        _served[number] = served;
        Watch(socket.SafeHandle, number);
        return served;
    }

    public void Dispose()
    {
        using (BorrowedDescriptor end = new(_end))
        {
            ulong one = 1;
            _ = write(end, &one, sizeof(ulong));
        }

        _thread.Join();
        _poll.Dispose();
        _end.Dispose();
    }

    private void Watch(SafeHandle descriptor, ulong number)
    {
        epoll_event wanted = new() { events = EPOLLIN };
        wanted.data.u64 = number;
        using BorrowedDescriptor poll = new(_poll);
        using BorrowedDescriptor watched = new(descriptor);
        SystemCallException.ThrowIfNegative(epoll_ctl(poll, EPOLL_CTL_ADD, watched, &wanted), "wait for datagrams");
    }

    private void Run()
    {
        // Best effort: a failure only raises tail latency a little.
        _ = TimeSlice.TryShorten();
        epoll_event* events = stackalloc epoll_event[EventsMax];
        byte* datagram = stackalloc byte[DatagramBytesMax];
        byte* answer = stackalloc byte[DatagramBytesMax];
        using BorrowedDescriptor poll = new(_poll);
        while (true)
        {
            int count = epoll_wait(poll, events, EventsMax, -1);
            for (int index = 0; index < count; index++)
            {
                ulong number = events[index].data.u64;
                if (number == 0)
                {
                    return;
                }

                _served.GetValueOrDefault(number)?.Turn(datagram, answer);
            }
        }
    }

    private sealed class Served(DatagramLoop loop, ulong number, SafeHandle socket, IDatagramAnswerer answerer) : IDisposable
    {
        private readonly Lock _lock = new();
        private bool _isOver;

        public void Turn(byte* datagram, byte* answer)
        {
            lock (_lock)
            {
                for (int turn = 0; turn < TurnMax && !_isOver; turn++)
                {
                    if (!TryAnswer(datagram, answer))
                    {
                        return;
                    }
                }
            }
        }

        public void Dispose()
        {
            lock (_lock)
            {
                End();
            }
        }

        /// <returns>False when there is nothing more to read.</returns>
        private bool TryAnswer(byte* datagram, byte* answer)
        {
            byte* sender = stackalloc byte[SenderBytesMax];
            socklen_t senderBytes = SenderBytesMax;
            using BorrowedDescriptor used = new(socket);
            int length = (int)recvfrom(used, datagram, DatagramBytesMax, MSG_DONTWAIT, (sockaddr*)sender, &senderBytes);
            if (length < 0)
            {
                int error = errno;
                if (error != EAGAIN && error != EINTR)
                {
                    End();
                    answerer.Failed(new SystemCallException("receive a datagram", error));
                }

                return error == EINTR;
            }

            int bytes;
            try
            {
                bytes = answerer.Answer(new(datagram, length), new(sender, (int)(uint)senderBytes), new(answer, DatagramBytesMax));
            }
            catch (Exception exception)
            {
                // An exception stops this socket only; the others are still served.
                End();
                answerer.Failed(exception);
                return false;
            }

            if (bytes > 0 && (long)sendto(used, answer, bytes, MSG_DONTWAIT | MSG_NOSIGNAL, (sockaddr*)sender, senderBytes) < 0)
            {
                answerer.Unsent();
            }

            return true;
        }

        private void End()
        {
            if (_isOver)
            {
                return;
            }

            _isOver = true;
            loop._served.TryRemove(number, out _);
            using BorrowedDescriptor poll = new(loop._poll);
            using BorrowedDescriptor used = new(socket);
            epoll_event none = default;
            _ = epoll_ctl(poll, EPOLL_CTL_DEL, used, &none);
        }
    }
}

/// <summary>Answers datagrams. It runs on the loop's thread and blocks all other sockets meanwhile.</summary>
public interface IDatagramAnswerer
{
    /// <param name="datagram">As received, truncated to 4096 bytes.</param>
    /// <param name="sender">A struct sockaddr.</param>
    /// <param name="answer">Has room for 4096 bytes.</param>
    /// <returns>The answer's length; 0 for none.</returns>
    int Answer(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> sender, Span<byte> answer);

    /// <summary>Sending a reply failed. It is lost, as any datagram may be.</summary>
    void Unsent();

    /// <summary>The socket is broken or the handler threw: the socket is no longer served.</summary>
    void Failed(Exception reason);
}
