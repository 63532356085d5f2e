namespace MeshNet.Protocol.Dns;

/// <summary>Edit distance, for "did you mean" suggestions.</summary>
public static class Spelling
{
    /// <summary>Longer input is truncated, to bound the cost of the comparison.</summary>
    private const int LengthMax = 64;

    /// <summary>The number of insertions, deletions, substitutions and adjacent swaps, ignoring case.</summary>
    public static int Distance(string left, string right)
    {
        left = NameComparer.Fold(left[..Math.Min(LengthMax, left.Length)]);
        right = NameComparer.Fold(right[..Math.Min(LengthMax, right.Length)]);
        int[,] edits = new int[left.Length + 1, right.Length + 1];
        for (int i = 0; i <= left.Length; i++)
        {
            for (int j = 0; j <= right.Length; j++)
            {
                edits[i, j] = i == 0 || j == 0 ? i + j
                    : Math.Min(edits[i - 1, j - 1] + (left[i - 1] == right[j - 1] ? 0 : 1), 1 + Math.Min(edits[i - 1, j], edits[i, j - 1]));
                if (i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1])
                {
                    edits[i, j] = Math.Min(edits[i, j], 1 + edits[i - 2, j - 2]);
                }
            }
        }

        return edits[left.Length, right.Length];
    }
}
