using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Mesh;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Actors.Docker.Labels;

/// <summary>
/// Gives each container its <see cref="EffectiveLabels"/>, from any thread. The labels of the images are stored,
/// because Docker can remove an image that a container still uses.
/// </summary>
/// <param name="warn">Told when the store fails. The next listing tries again.</param>
public sealed class ImageLabels(IDurableStore store, Action<string> warn)
{
    private readonly Lock _lock = new();

    private readonly ContainerRows<LabelMap> _images =
        new(store, Buckets.ImageLabels, row => new WireReader(row).Map(), (writer, labels) => writer.Map(labels));

    /// <summary>A container's labels and its image never change.</summary>
    private readonly SortedDictionary<string, (string Image, LabelMap Labels)> _containers =
        new(StringComparer.Ordinal);

    private ImmutableSortedSet<string> _listed = [];
    private string? _failure;

    /// <returns>Null until <see cref="OfAsync"/> has given the container's labels.</returns>
    public LabelMap? Find(string container)
    {
        lock (_lock)
        {
            return _containers.GetValueOrDefault(container).Labels;
        }
    }

    /// <param name="image">Its id, or the digest of another platform's variant.</param>
    /// <param name="readImage">Null if the engine has no such image.</param>
    public async Task<LabelMap> OfAsync(
        string container, string image, LabelMap labels, Func<Task<LabelMap?>> readImage)
    {
        LabelMap? inherited;
        lock (_lock)
        {
            inherited = EffectiveLabels.NeedImage(labels) ? _images.ById.GetValueOrDefault(image) : labels.Clear();
        }

        LabelMap? read = inherited is null ? await readImage() : null;
        LabelMap effective = EffectiveLabels.Of(labels, inherited ?? read);
        Edit(() =>
        {
            _containers[container] = (image, effective);
            if (read is not null)
            {
                _images.Put(image, read);
            }
        });
        return effective;
    }

    /// <summary>A container may be newer than a listing, so it is forgotten when the next one lacks it too.</summary>
    /// <param name="containers">The ids of all of the engine's containers.</param>
    public void KeepOnly(IEnumerable<string> containers) => Edit(() =>
    {
        ImmutableSortedSet<string> listed = containers.ToImmutableSortedSet(StringComparer.Ordinal);
        foreach (string removed in _listed.Except(listed))
        {
            _containers.Remove(removed);
        }

        _listed = _containers.Keys.ToImmutableSortedSet(StringComparer.Ordinal);
        ILookup<string, LabelMap> byImage = _containers.Values.ToLookup(one => one.Image, one => one.Labels);
        _images.KeepOnly(byImage.Contains);
    });

    private void Edit(Action edit)
    {
        lock (_lock)
        {
            edit();
            try
            {
                _images.Save();
                _failure = null;
            }
            catch (StoreException failure)
            {
                if (_failure != failure.Message)
                {
                    warn($"the labels of images cannot be stored: {failure.Message}");
                }

                _failure = failure.Message;
            }
        }
    }
}
