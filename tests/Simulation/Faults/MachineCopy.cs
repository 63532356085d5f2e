using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Replication;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Faults;

/// <summary>
/// Takes an image of one host, and later boots it: in place, at another address, or as a clone while the original is
/// cut off. It waits until every other host has seen a change that the image lacks, which is what R9 needs.
/// </summary>
internal sealed class MachineCopy(World world, SplitMix64 random)
{
    /// <summary>Above those of all hosts.</summary>
    private const int NewAddress = 9_000;

    private bool _isClone = random.Next(3) == 0;
    private Host? _original;
    private Host? _copy;
    private NodeId _id;
    private LogVersion _imaged;
    private bool _isBooted;

    /// <summary>A copy that reaches nobody gives out the original's addresses, which R9 does not rule out.</summary>
    public bool MustReachOthers(Host host) => _isBooted && host == _copy && host.Id == _id;

    public void Act()
    {
        if (_isBooted)
        {
            Watch();
        }
        else if (_original is null && random.Next(20) == 0)
        {
            TakeImage(world.Hosts[random.Next(world.Hosts.Count)]);
        }
        else if (_original is not null && random.Next(10) == 0 && IsImageOld(_original))
        {
            Boot(_original, _copy!);
        }
    }

    /// <summary>
    /// The copy has a new id within a minute, without a command, and the operator's word settles the rest.
    /// </summary>
    public void Settle()
    {
        if (!_isBooted)
        {
            return;
        }

        Stage stage = new(world);
        Host copy = _copy!;
        stage.Until(TimeSpan.FromMinutes(1), () =>
        {
            Watch();
            return copy.HasEntered && (_isClone ? Standing(copy).Problem is not null : HasRejoined(copy))
                ? null
                : "the copy has not rejoined by itself";
        }, stepMilliseconds: 1000);
        Task<StepFailure?>? command = null;
        stage.Until(TimeSpan.FromMinutes(2), () =>
        {
            RequireOriginalUnharmed();
            if (command is not { IsCompleted: false } && Standing(copy).Problem is not null)
            {
                command = copy.Rejoin(_isClone ? RejoinKind.Clone : RejoinKind.Confirmed);
            }

            return command is { IsCompleted: false } ? "the rejoin runs" : Standing(copy).Problem?.Message;
        }, stepMilliseconds: 2000);
    }

    private static HostStanding Standing(Host host) => Stage.Status(host).Standing;

    private bool HasRejoined(Host copy) => copy.Id != _id && Standing(copy).Phase == HostPhase.Member;

    private void TakeImage(Host host)
    {
        if (!host.HasEntered || !host.IsKnown)
        {
            return;
        }

        host.Disk.Sync();
        host.TakeSnapshot();
        (_original, _copy, _id) = (host, host, host.Id);
        _imaged = WatermarkOn(host);
        _isClone = _isClone && HasOtherOpenHost(host);
        if (_isClone)
        {
            Placement? place = world.Options.Places.ElementAtOrDefault(host.Index);
            _copy = new(world, world.Hosts.Count, world.Random.Child("clone"), place);
            _copy.BecomeCloneOf(host);
        }
    }

    /// <summary>A copy at another address finds the mesh only through a host that it can call.</summary>
    private bool HasOtherOpenHost(Host original) =>
        world.Hosts.Exists(host => host != original && host.Network.Site is null);

    private IPEndPoint AnotherAddress(Host host) => host.Network.Site is { } site
        ? new(site.NewAddress(), Addresses.Port)
        : Addresses.Of(NewAddress, !world.Options.Places.IsEmpty);

    private LogVersion WatermarkOn(Host holder) => holder.Disk.Rows(Buckets.Watermark)
        .Where(row => LogRows.Owner(row.Key) == _id)
        .Select(row => LogRows.ReadWatermark(row.Value))
        .FirstOrDefault();

    private bool IsImageOld(Host original) =>
        world.Hosts.All(host => host.HasEntered && WatermarkOn(host) > _imaged) && original.Engine.IsUp;

    private void Boot(Host original, Host copy)
    {
        _isBooted = true;
        Array.ForEach([.. world.Hosts], host => host.Disk.Sync());
        world.Underlay.HealCuts();
        if (_isClone)
        {
            copy.WasRolledBack = true;
            world.Hosts.Add(copy);
            new Stage(world).Part(random.Next(4) == 0 ? [] : [original]);
        }
        else
        {
            original.LosePower();
            original.RestoreSnapshot();
            if (random.Next(2) == 0 && HasOtherOpenHost(original))
            {
                original.Move(AnotherAddress(original));
            }
        }

        copy.Start();
        copy.Engine.Start();
    }

    /// <summary>Does what the copy's daemon does every few seconds.</summary>
    private void Watch()
    {
        RequireOriginalUnharmed();
        _ = _copy!.Rejoin(RejoinKind.Automatic);
    }

    private void RequireOriginalUnharmed() => Stage.Require(
        !_isClone || !_original!.Disk.Rows(Buckets.Quarantine).Any(), "R9", "a clone has quarantined its original");
}
