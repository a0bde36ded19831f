namespace PcmkKpatch.Ocf;

internal static class Program
{
    private static int Main(string[] args)
    {
        try
        {
            ProgramOutputFile.IsUnattended = true;
            // Without a logger factory: creating one takes longer than a whole monitor.
            using var log = new LineLoggerProvider(LineLoggerProvider.ToStandardError);
            return (int)new Agent(log).Execute(args.FirstOrDefault());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Standard output is closed or on a full disk, so the metadata cannot be written.
            return (int)ExitCode.Generic;
        }
    }
}
