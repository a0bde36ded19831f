namespace PcmkKpatch.Pacemaker;

/// <summary>Law 11: you have allowed the rollout for one resource. A new one needs "resume" again.</summary>
internal static class Permission
{
    /// <summary>
    /// Deletes a free token if the CIB has lacked our agent since the last call. Only pcmk-kpatch-wake.service calls
    /// this. You may have created the resource again by then, so Pacemaker's backups count, too.
    /// </summary>
    public static void EndIfAgentWasDeleted()
    {
        var (since, now) = (File.GetLastWriteTimeUtc(Paths.Woken), DateTime.UtcNow);
        var files = File.Exists(Paths.Woken) ? CibOnDisk.ListBackups() : [];
        if (files.Where(file => File.GetLastWriteTimeUtc(file) > since).Append(CibOnDisk.Path).Any(IsLeftOver))
        {
            const string Free = $"//crm_config/*/nvpair[@id='{CibAdmin.TokenId}' and starts-with(@value,'free')]";
            CibWriter.Run(CibAdmin.Name, ["--delete", "--xpath", Free]);
        }

        // The agent has never been started in this boot.
        if (!Directory.Exists(Paths.Runtime))
            return;
        Files.Write(Paths.Woken, "");
        File.SetLastWriteTimeUtc(Paths.Woken, now);
    }

    private static bool IsLeftOver(string file) =>
        CibOnDisk.ReadValues(CibAdmin.TokenId, file) is [var text] && Token.Parse(text).State == TokenState.Free
        && File.ReadAllBytes(file).AsSpan() is var cib
        && cib.IndexOf(" type=\"kpatch\""u8) < 0 && cib.IndexOf("</cib>"u8) >= 0;
}
