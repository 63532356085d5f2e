using System.Text;
using MeshNet.Contracts;
using MeshNet.Docker.Api;
using MeshNet.Testing;

namespace MeshNet.Node.Tests.DockerApi;

public sealed class DockerFiltersFuzzTests
{
    /// <summary>The automaton of a name pattern.</summary>
    private const long Allowance = 8 * 1024 * 1024;

    [Fact]
    public void Damaged_filters_and_times_are_refused_or_applied()
    {
        ContainerCatalog catalog = new();
        catalog.Follow(TestMesh.View([]));
        DockerEvent happened = catalog.Follow(TestMesh.View([TestMesh.Endpoint('a', "web", tier: "one")]))[^1];
        CatalogSnapshot snapshot = catalog.Current!;
        (string Sound, Action<string> Apply)[] parsers =
        [
            ("""{"name":["^/w(e|a)+b{1,2}$"],"label":{"traefik.tier=one":true},"expose":["80-90/tcp"],"is-task":["0"],"network":null}""",
                text => DockerQueries.Containers(text, all: false)(snapshot.Containers.Values.Single())),
            ("""{"dangling":{"false":true},"type":["custom"],"id":["\u0030"]}""", text => DockerQueries.Networks(text)(snapshot.Networks.First())),
            ("""{"type":{"container":true},"event":["start"],"container":["we"]}""", text => DockerQueries.Events(text)(happened)),
            ("253402300799.999999999", text => DockerQueries.Time("since", text)),
        ];
        foreach (Random random in Fuzz.Rounds())
        {
            foreach ((string sound, Action<string> apply) in parsers)
            {
                Fuzz.Takes<ControlException>(Fuzz.Damage(random, Encoding.UTF8.GetBytes(sound)), bytes => apply(Encoding.UTF8.GetString(bytes)), Allowance);
            }
        }
    }
}
