using System.Text;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Processes;

namespace MeshNet.Linux.WireGuard;

/// <summary>wireguard-go, for kernels without WireGuard: the same protocol, many times slower. Each device has its own process, and neither outlives the other.</summary>
public sealed class ProgramWireGuard : IWireGuard
{
    private const string Program = "wireguard-go";
    private const string SocketDirectory = "/var/run/wireguard";
    private const string TunnelDevice = "/dev/net/tun";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public string Kind => "tun";

    public string? FindError()
    {
        string[] places = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);
        return !places.Any(place => IsExecutable(Path.Combine(place, Program))) ? $"the program {Program} is not installed: on Debian, 'apt install {Program}'"
            : !File.Exists(TunnelDevice) ? $"there is no {TunnelDevice}, which {Program} needs: try 'modprobe tun'"
            : null;
    }

    public void Create(NetworkNamespace host, NewLink device)
    {
        ArgumentNullException.ThrowIfNull(host);
        ArgumentNullException.ThrowIfNull(device);
        // wireguard-go daemonizes once the device exists.
        CommandResult result = Command.Run(
            "nsenter", [$"--net=/proc/{Environment.ProcessId}/fd/{host.DescriptorNumber}", Program, device.Name], Timeout);
        GC.KeepAlive(host);
        if (!result.IsSuccess)
        {
            // Its errors go to its standard output. The other has only nsenter's, or a banner about the kernel.
            string cause = result.Output.Length > 0 ? result.Output : result.Error;
            throw new IOException($"start {Program} {device.Name}: {cause.Trim()}");
        }

        // Wait for a reply before moving the device: until then wireguard-go looks it up by name in the original namespace.
        _ = Ask(device.Name, "get=1\n\n");
        using RoutingNetlink netlink = RoutingNetlink.Open(host);
        netlink.Links.Set(
            netlink.Links.Get(device.Name).Index, new LinkChange { Mtu = device.Mtu, Group = device.Group, Namespace = device.Namespace });
    }

    public WireGuardDevice Read(NetworkNamespace place, string name) => UserApi.Read(Ask(name, "get=1\n\n"));

    public void Apply(NetworkNamespace place, string name, WireGuardChange change) => Ask(name, UserApi.Write(change));

    private static bool IsExecutable(string path) => File.Exists(path) && File.GetUnixFileMode(path).HasFlag(UnixFileMode.UserExecute);

    /// <summary>Sends a request and returns the reply without its final errno line.</summary>
    private static string Ask(string name, string request)
    {
        const string End = "\n\n";
        const string Verdict = "errno=";
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { ReceiveTimeout = (int)Timeout.TotalMilliseconds };
            socket.Connect(new UnixDomainSocketEndPoint($"{SocketDirectory}/{name}.sock"));
            socket.Send(Encoding.ASCII.GetBytes(request));
            StringBuilder answer = new();
            byte[] part = new byte[16 * 1024];
            for (int length = socket.Receive(part); length > 0; length = socket.Receive(part))
            {
                answer.Append(Encoding.ASCII.GetString(part, 0, length));
                if (answer.Length >= End.Length && answer.ToString(answer.Length - End.Length, End.Length) == End)
                {
                    break;
                }
            }

            string text = answer.ToString();
            int verdict = text.LastIndexOf(Verdict, StringComparison.Ordinal);
            if (verdict < 0 || !short.TryParse(text.AsSpan(verdict + Verdict.Length), CultureInfo.InvariantCulture, out short errno))
            {
                throw new IOException($"{Program} ended before it had answered for {name}");
            }

            return errno == 0 ? text[..verdict] : throw new SystemCallException($"have {Program} change {name}", int.Abs(errno));
        }
        catch (SocketException exception)
        {
            throw new IOException($"{Program} does not answer for {name}: {exception.Message}", exception);
        }
    }
}
