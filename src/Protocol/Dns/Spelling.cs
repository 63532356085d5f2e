namespace MeshNet.Protocol.Dns;

/// <summary>How far a word is from one that is known, to ask whether that was meant.</summary>
public static class Spelling
{
    /// <summary>What is longer is cut: the comparison then costs nothing, whatever a user made up.</summary>
    private const int LengthMax = 64;

    /// <summary>How many letters to insert, delete, replace or swap with the next one; capital letters count as small ones.</summary>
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
