namespace PcmkKpatch.Core;

/// <summary>Finds out what you meant by a word that is misspelt.</summary>
public static class Spelling
{
    /// <summary>The Levenshtein distance: how many letters must be added, removed or changed.</summary>
    public static int CountEdits(string from, string to)
    {
        var row = Enumerable.Range(0, to.Length + 1).ToArray();
        for (var i = 1; i <= from.Length; i++)
        {
            var (diagonal, left) = (row[0], i);
            row[0] = i;
            for (var j = 1; j <= to.Length; j++)
            {
                var change = diagonal + (from[i - 1] == to[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = left = Math.Min(change, Math.Min(left, diagonal) + 1);
            }
        }

        return row[^1];
    }
}
