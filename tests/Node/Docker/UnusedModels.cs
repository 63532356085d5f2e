using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json.Serialization;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace MeshNet.Node.Tests.Docker;

/// <summary>What Docker.DotNet can read and write but a program never asks for: images, volumes, Swarm's services and much else.</summary>
internal static class UnusedModels
{
    private static readonly Assembly s_library = typeof(DockerClient).Assembly;

    /// <summary>The methods that describe such models, or collections of them, to the JSON serializer.</summary>
    public static IEnumerable<MethodInfo> Describers(Assembly program)
    {
        HashSet<Type> used = [];
        for (Queue<Type> found = new(NamedBy(program)); found.TryDequeue(out Type? type);)
        {
            foreach (PropertyInfo property in ModelsIn(type).Where(used.Add).SelectMany(model => model.GetProperties()))
            {
                found.Enqueue(property.PropertyType);
            }
        }

        return s_library.GetTypes().Where(type => type.IsSubclassOf(typeof(JsonSerializerContext)))
            .SelectMany(context => context.GetMethods(BindingFlags.NonPublic | BindingFlags.Instance))
            .Where(method => method.Name.StartsWith("Create_", StringComparison.Ordinal) && !ModelsIn(method.ReturnType).All(used.Contains));
    }

    /// <summary>As the native compiler writes it. A method that is given by its name alone it passes over without a word.</summary>
    public static string SignatureOf(MethodInfo describer) => $"{describer.ReturnType} {describer.Name}({describer.GetParameters().Single().ParameterType})"
        .Replace('[', '<').Replace(']', '>').Replace("<>", "[]", StringComparison.Ordinal);

    /// <summary>The parameters and results of every method that the program calls are among them.</summary>
    private static Type[] NamedBy(Assembly program)
    {
        using PEReader file = new(File.OpenRead(program.Location));
        MetadataReader metadata = file.GetMetadataReader();
        return
        [
            .. metadata.TypeReferences.Select(metadata.GetTypeReference)
                .Select(type => s_library.GetType($"{metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}"))
                .OfType<Type>(),
        ];
    }

    private static IEnumerable<Type> ModelsIn(Type type) =>
        type.IsArray ? ModelsIn(type.GetElementType()!)
        : type.IsPublic && type.Namespace == typeof(NetworkResponse).Namespace ? [type]
        : type.GenericTypeArguments.SelectMany(ModelsIn);
}
