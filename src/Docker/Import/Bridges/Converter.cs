using MeshNet.Actors.Docker;
using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>
/// Carries out one conversion, or its undoing. A conversion counts only once the host agrees with its record. After
/// any failure, difference or interruption before that, the bridge is restored.
/// </summary>
/// <param name="progress">Takes a line for each step.</param>
/// <exception cref="CliException">It has failed; the message says in which state the network is.</exception>
public sealed class Converter(
    IConversionHost host, ConversionStore store, ConversionRecord record, Action<string> progress)
{
    /// <summary>The reason of a failure if another host has just created the mesh network.</summary>
    public const string NameTaken = "name-taken";

    /// <summary>In tenths of a second. The daemon lists Docker's containers at least every 30 s.</summary>
    private const int RemovalAttemptsMax = 400;

    private ConversionRecord _record = record;

    private string Name => _record.Bridge.Name;

    public async Task RunAsync(Conversion conversion, CancellationToken cancellation)
    {
        _record = _record with { Step = "beginning" };
        store.Write(_record);
        if (_record.IsUndo)
        {
            await ReturnAsync(reason: "", cancellation);
            return;
        }

        try
        {
            await ConvertAsync(conversion, cancellation);
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            string reason = (failure as CliException)?.Reason ?? "";
            progress($"{_record.Step} failed, so the bridge is restored");
            _record = _record with
            {
                IsUndo = true,
                Cause = $"{_record.Step} failed: {failure.Message.TrimEnd('.')}",
                OwnsNetwork = _record.OwnsNetwork && reason != NameTaken,
            };
            await ReturnAsync(reason, cancellation);
        }
    }

    /// <summary>Ends what an unfinished record has begun, from whichever state the host is in.</summary>
    public Task RecoverAsync(CancellationToken cancellation)
    {
        if (!_record.IsUndo)
        {
            _record = _record with { IsUndo = true, Cause = $"the conversion was interrupted while {_record.Step}" };
            progress($"{_record.Cause}, so the bridge is restored");
        }

        return ReturnAsync(reason: "", cancellation);
    }

    /// <summary>Even a bug must not leave the containers down. A daemon that stops recovers later.</summary>
    private static bool IsFailure(Exception failure) => failure is not OperationCanceledException;

    /// <returns>Null, or why the work was refused. A Docker that is away is no refusal.</returns>
    private static async Task<string?> RefusalOfAsync(Task work)
    {
        try
        {
            await work;
            return null;
        }
        catch (Exception refusal) when (refusal is EngineException { Fault: EngineFault.Refused } or CliException)
        {
            return refusal.Message.TrimEnd('.');
        }
    }

    private async Task ConvertAsync(Conversion conversion, CancellationToken cancellation)
    {
        Verification verification = new(host, _record, progress);
        await verification.ProbeHostAsync(cancellation);

        // The mesh checks the network before any container is touched. Docker gets it when the bridge has gone.
        if (conversion.NewNetwork is { } network)
        {
            Note($"creating mesh network {Name}");
            await host.CreateMeshNetworkAsync(network, cancellation);
        }

        Reattachment work = new(host, Name, conversion.Moves, Note);
        await work.AttachAsync(bridge: null, cancellation);
        DeleteStaleFlows();
        await work.StartAsync(refusals: null, cancellation);
        Note("comparing the host with what it was");
        LocalNetwork wanted = AsMesh(conversion.Plan.NewSubnets);
        if (await verification.CompareAsync(wanted, new Dictionary<string, string>(), cancellation) is [_, ..] found)
        {
            throw new CliException(KernelResult.Summary("; ", found));
        }

        store.Write(_record with { Step = "" });
        progress($"{Name} is a mesh network. To go back: {ConversionRecord.CommandFor(Name, isUndo: true)}");
    }

    private async Task ReturnAsync(string reason, CancellationToken cancellation)
    {
        string? shortfall;
        try
        {
            shortfall = await RestoreAsync(cancellation);
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            shortfall = $"The way back to the bridge is not finished, and the daemon keeps trying: {failure.Message}";
        }

        string?[] sentences = [_record.Cause, shortfall ?? "The bridge is restored"];
        if (_record.Cause is not null || shortfall is not null)
        {
            throw new CliException(string.Join(". ", sentences.OfType<string>())) { Reason = reason };
        }

        progress($"{Name} is a bridge again");
    }

    /// <summary>Leaves the record unfinished only if it throws.</summary>
    /// <returns>Null if the host agrees with its record; otherwise a sentence about its state.</returns>
    private async Task<string?> RestoreAsync(CancellationToken cancellation)
    {
        _record = _record with { Containers = _record.ContainersIn(await host.SurveyAsync(cancellation)) };
        Reattachment work = new(host, Name, UndoPlanner.MovesOf(_record), Note);
        if (await RefusalOfAsync(work.StopAsync(_record.Stopping, cancellation)) is { } unstoppable)
        {
            progress($"warning: {unstoppable}");
        }

        string? refusal = await RefusalOfAsync(work.AttachAsync(_record.Bridge, cancellation));
        if (refusal is not null)
        {
            // The daemon may have given Docker the mesh network again, just before the bridge was to be created.
            refusal = await RefusalOfAsync(work.AttachAsync(_record.Bridge, cancellation));
        }

        // Without a bridge, the mesh network is better than none.
        bool isBridge = await host.FindNetworkAsync(Name, cancellation) is { IsMesh: false };
        if (!isBridge)
        {
            await work.AttachAsync(bridge: null, cancellation);
        }

        Dictionary<string, string> refusals = [];
        refusal ??= await RefusalOfAsync(work.ReconnectDroppedAsync(cancellation));
        DeleteStaleFlows();
        await work.StartAsync(refusals, cancellation);
        refusal ??= await RefusalOfAsync(work.ReconnectDroppedAsync(cancellation));
        if (isBridge && refusal is not null)
        {
            throw new CliException(refusal);
        }

        Note("comparing the host with what it was");
        LocalNetwork wanted = isBridge ? _record.Bridge : AsMesh([]);
        string[] found = await new Verification(host, _record, progress).CompareAsync(wanted, refusals, cancellation);
        string differences = KernelResult.Summary("; ", found);
        if (!isBridge)
        {
            store.Write(_record with { Step = "", IsUndo = false, Cause = null });
            return $"The bridge could not be made ({refusal}), so {Name} is a mesh network"
                + (found.Length > 0 ? $", and {differences}" : "");
        }

        if (await LeaveMeshNetworkAsync(cancellation) is { } left && _record.Cause is null)
        {
            store.Write(_record with { Step = "", Containers = [], LeftNetwork = left });
        }
        else
        {
            store.Delete(Name);
        }

        return found.Length > 0 ? $"The bridge is back, but {differences}" : null;
    }

    /// <summary>
    /// A server that has called a peer from its published UDP port, as with SIP, has another address now. Docker keeps
    /// that flow, which would lead the peer to the former address for as long as it sends.
    /// </summary>
    private void DeleteStaleFlows()
    {
        HashSet<ushort> ports =
        [
            .. from port in _record.Containers.SelectMany(container => container.Ports)
               where port.Target.EndsWith("/udp", StringComparison.Ordinal) && port.Number.Length > 0
               select ushort.Parse(port.Number, CultureInfo.InvariantCulture),
        ];
        try
        {
            if (ports.Count > 0)
            {
                host.DeleteUdpFlows(ports);
            }
        }
        catch (IOException failure)
        {
            progress($"warning: UDP peers may still reach the containers' former addresses: {failure.Message}");
        }
    }

    private LocalNetwork AsMesh(ImmutableArray<string> subnets) => _record.Bridge with
    {
        Driver = EngineNames.Driver,
        Pools =
            [.. subnets.Select(one => new EnginePool(one, "", "", ImmutableSortedDictionary<string, string>.Empty))],
    };

    /// <summary>Comes last, so that the containers are back on their bridge whatever the mesh does.</summary>
    /// <returns>The id of the mesh network if it stays for other hosts.</returns>
    private async Task<string?> LeaveMeshNetworkAsync(CancellationToken cancellation)
    {
        MeshUsage mesh;
        try
        {
            mesh = await host.ReadMeshAsync(cancellation);
        }
        catch (CliException refusal) when (refusal.Reason == "not-in-mesh")
        {
            return null;
        }

        if (mesh.Networks.FirstOrDefault(one => one.Network.Name == Name) is not { } network)
        {
            return null;
        }

        if (network.IsExposed)
        {
            Note($"unexposing mesh network {Name}");
            await host.UnexposeAsync(Name, cancellation);
        }

        if (_record.HostsThatNeed(network, mesh) is [_, ..] hosts)
        {
            progress($"mesh network {Name} stays for {Printable.List(hosts)}");
            return network.Network.Id;
        }

        if (!_record.OwnsNetwork)
        {
            return network.Network.Id;
        }

        Note($"removing mesh network {Name}");
        return await TryRemoveMeshNetworkAsync(cancellation) ? null : network.Network.Id;
    }

    /// <summary>The daemon refuses until it has noticed that the containers have left.</summary>
    private async Task<bool> TryRemoveMeshNetworkAsync(CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await host.RemoveMeshNetworkAsync(Name, cancellation);
                return true;
            }
            catch (CliException refusal) when (refusal.Reason == "in-use" && attempt < RemovalAttemptsMax)
            {
                await host.PauseAsync(TimeSpan.FromMilliseconds(100), cancellation);
            }
            catch (CliException refusal) when (refusal.Reason == "in-use")
            {
                progress($"mesh network {Name} stays: {refusal.Message}");
                return false;
            }
        }
    }

    private void Note(string step) => Note(step, []);

    private void Note(string step, ImmutableArray<string> stopping)
    {
        _record = _record with { Step = step, Stopping = stopping };
        try
        {
            store.Write(_record);
        }
        catch (IOException failure) when (_record.IsUndo)
        {
            // A full disk must not keep the containers from their bridge, and the earlier record is enough.
            progress($"warning: the next step could not be recorded: {failure.Message}");
        }

        progress(step);
    }
}
