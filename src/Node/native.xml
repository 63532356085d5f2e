<!-- What only admin.conf and akka.conf name: the native compiler sees no use of these types and would leave them out. -->
<linker>
  <assembly fullname="meshnet">
    <type fullname="MeshNet.Node.Daemon.BlockingDispatcherConfigurator" />
    <type fullname="MeshNet.Node.Daemon.SleepingScheduler" />
    <type fullname="MeshNet.Node.Daemon.RefusingSerializer" />
  </assembly>
  <assembly fullname="MeshNet.Actors">
    <type fullname="MeshNet.Actors.Cluster.HostSerializer" />
    <type fullname="MeshNet.Actors.Cluster.SearchSerializer" />
    <type fullname="MeshNet.Actors.Cluster.MeshTransport" />
    <type fullname="MeshNet.Actors.Cluster.MembershipDetector" />
  </assembly>
  <assembly fullname="MeshNet.Messages">
    <type fullname="MeshNet.Messages.HostQuestion" />
    <type fullname="MeshNet.Messages.HostAnswer" />
  </assembly>
</linker>
