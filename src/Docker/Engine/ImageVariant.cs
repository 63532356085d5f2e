using System.Runtime.InteropServices;
using Processor = System.Runtime.InteropServices.Architecture;

namespace MeshNet.Docker.Engine;

/// <summary>
/// The part of a multi-platform image that a container runs, if that is not the host's own. With containerd's image
/// store, all variants have one image id, and each has its own labels.
/// </summary>
/// <param name="Digest">That of the variant's manifest.</param>
public sealed record ImageVariant(string Digest, string Os, string Architecture, string Variant)
{
    private static readonly string s_host = RuntimeInformation.OSArchitecture == Processor.Arm64 ? "arm64" : "amd64";

    /// <returns>Null if an inspection of the image's id shows this variant.</returns>
    internal static ImageVariant? Of(string image, string? digest, string? os, string? architecture, string? variant)
    {
        bool isOnlyOne = string.IsNullOrEmpty(digest) || digest == image || string.IsNullOrEmpty(architecture);
        bool isHosts = os == "linux" && architecture == s_host && variant is null or "" or "v1" or "v8";
        return isOnlyOne || isHosts ? null : new(digest!, os ?? "", architecture!, variant ?? "");
    }
}
