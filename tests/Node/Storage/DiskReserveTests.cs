using MeshNet.Hosting.Storage;
using MeshNet.Protocol;

namespace MeshNet.Node.Tests.Storage;

public sealed class DiskReserveTests
{
    [PrivilegedFact]
    public void The_store_starts_and_commits_again_and_again_although_another_program_takes_all_free_space()
    {
        using TemporaryDirectory small = new(tmpfsSize: "4m");
        using (SqliteStore roomy = new(small.Path))
        {
            Assert.Null(roomy.CheckSpace());
        }

        for (byte start = 1; start <= 8; start++)
        {
            FillUp(small.Path);
            using SqliteStore store = new(small.Path);
            new StartWitnessFile(small.Path).Write(start);
            for (int commit = 0; commit < 200; commit++)
            {
                FillUp(small.Path);
                store.Commit([new StoreWrite("a", [start], BitConverter.GetBytes(commit))]);
            }

            Assert.Contains("is full", store.CheckSpace(), StringComparison.Ordinal);
        }

        File.Delete(Path.Combine(small.Path, "filler"));
        using SqliteStore recovered = new(small.Path);
        Assert.Null(recovered.CheckSpace());
        Assert.Equal(Enumerable.Repeat(199, 8), recovered.Read("a").Select(row => BitConverter.ToInt32(row.Value)));
        Assert.Equal(DiskReserve.Pieces, Directory.GetFiles(small.Path, "reserve.*").Length);
    }

    private static void FillUp(string directory)
    {
        using FileStream filler = new(Path.Combine(directory, "filler"), FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        filler.Write(new byte[new DriveInfo(directory).TotalFreeSpace]);
    }
}
