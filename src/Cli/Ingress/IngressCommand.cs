using System.CommandLine;
using MeshNet.Contracts;

namespace MeshNet.Cli.Ingress;

/// <summary><c>meshnet ingress</c>: the service ports published on every host.</summary>
public static class IngressCommand
{
    public static Command Create(CliContext context)
    {
        Command listing = new("ls", "List the ports with their services and containers, and whether they work on this host") { context.Json };
        AllHosts hosts = AllHosts.AddTo(listing);
        listing.SetAction(CliContext.Run((parsed, cancellation) =>
            hosts.ListAsync(context, parsed, "ingress", ModelJson.Default.IngressRowArray, Print, cancellation)));
        return new("ingress", "Show the service ports that labels publish") { listing };
    }

    private static void Print(TextWriter output, IngressRow[] rows)
    {
        Table.Print(
            output,
            ["PORT", "SERVICE", "CONTAINERS", "ON THIS HOST"],
            rows.Select(row => new[] { row.Port, row.Service, string.Join(", ", row.Containers), StateOf(row) }));
        foreach (IngressRow row in rows.Where(row => row is { Reason: not null, Error: "" }))
        {
            output.WriteLine(Printable.Of($"Port {row.Port} leads to one host only: {row.Reason}."));
        }
    }

    private static string StateOf(IngressRow row) => row switch
    {
        { Error.Length: > 0 } => row.Error,
        { Edges.IsEmpty: false, Unverified: null } =>
            $"works {(row.Open ? "here and " : "")}for {Printable.List(row.Edges)}",
        { Edges.IsEmpty: false } =>
            $"is open {(row.Open ? "here and " : "")}for {Printable.List(row.Edges)}, but {row.Unverified}",
        { Unverified: { } reason } => $"is open, but {reason}",
        _ => "works",
    };
}
