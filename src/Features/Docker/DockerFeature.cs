using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Docker.Local;
using MeshNet.Dns;

namespace MeshNet.Features.Docker;

public static class DockerFeature
{
    public static readonly Feature Containers = new(host => LocalContainersActor.Feature(
        new SandboxReader(host.Gateway, host.Engine.Directories),
        new SandboxFiles(Path.Combine(host.Settings.RunDirectory, "names")),
        host.Processes));

    public static readonly Feature Events = new(
        host => DockerActor.Feature(host.Engine, host.Processes),
        new ProblemFeature("Docker",
        [
            DockerProblems.Unreachable, DockerProblems.NetworkMissing, DockerProblems.NetworkNameTaken, DockerProblems.NetworkRefused, DockerProblems.NetworkNotRemoved,
            DockerProblems.NetworkNotEvicted, DockerProblems.NetworkStray, DockerProblems.NetworkRedefined, DockerProblems.Ignored,
            DockerProblems.IpamRefused, DockerProblems.CutOff, DockerProblems.StaleReference, DockerProblems.StaleSubnet,
            DockerProblems.NetworkLost, DockerProblems.PortsClosed,
            DockerProblems.NotRevived, DockerProblems.CheckFailed,
            DockerProblems.NetworkDiscarded, DockerProblems.RemovalRefused, RuntimeProblems.Unsupported,
        ]),
        new ProblemFeature(
            "Labels",
            [
                LabelProblems.Invalid, LabelProblems.AttachFailed,
                LabelProblems.PortOfSender, LabelProblems.FromImage, LabelProblems.RanEarly,
            ]),
        new ProblemFeature(
            "Containers",
            [
                ContainerProblems.NotInspected,
                ContainerProblems.NotUpdated, ContainerProblems.LabelsOmitted, ContainerProblems.SecretReplicated,
            ]))
    {
        Question = new("the Docker watcher", parts => parts.Of<DockerActor>(), new GetDockerStatus()),
    };
}
