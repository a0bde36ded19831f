namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch expedite: what waits for min_age on this node need not wait any more, on any node.</summary>
internal static class ExpediteCommand
{
    public static Subcommand Define(Services services)
    {
        var yes = Subcommand.Flag("--yes", "Do not ask, if the approved file needs an update");
        return new(
            CommandGroup.Other, "expedite", "let the newest patch or approved file skip min_age", [yes],
            parsed => services.Preview((ports, _) => Execute(services, ports, parsed.GetValue(yes))))
        {
            Description = "For an urgent fix: the patch or the approved file that waits for min_age on this node need "
                + "not wait any more, on any node. If that file needs an update, it shows that first, and asks. Later "
                + "ones wait again. Windows and holds still apply.",
            Example = "pcmk-kpatch expedite",
        };
    }

    private static int Execute(Services services, NodePorts ports, bool isConfirmed)
    {
        if (ports.Host.ReadPolicy() is not { } policy)
            return Terminal.Refuse("the agent is stopped on this node. Type this on another one");
        if (FindWaiting(ports, policy) is not var (id, what))
            return Terminal.Refuse("nothing waits for min_age on this node. See: pcmk-kpatch status");
        var file = policy.Approved is null ? null : Selection.Of(policy, ports).Current.OrNull();
        if (file?.IsAhead(ports.Kernel.Read().Release, ports.Updater.ReadInstalled) == true)
        {
            var report = new UpdateRequester(services, ports.Updates, new(UpdateKind.All)).ShowNextApproved();
            if (report.Preview is not { } preview)
                return report.Print(asJson: false);
            // What this node lacks of the file may all be excluded.
            if (preview.ChangesNode && !isConfirmed && !Confirmation.Ask(Console.Out))
                return Confirmation.RefuseWithout();
        }

        var before = ports.Candidates.ReadExpedited();
        // The old text goes into XPath.
        if (before?.All(char.IsAsciiHexDigit) == false || !CibStore.Swap(Candidates.ExpeditedId, before, id))
            return Terminal.Refuse($"the property {Candidates.ExpeditedId} was changed by something else. Delete it");
        Terminal.Print($"{what} does not wait for min_age any more. To follow it: pcmk-kpatch status --watch");
        return Exit.NothingToDo;
    }

    private static (string Id, string What)? FindWaiting(NodePorts ports, Policy policy)
    {
        var selection = Selection.Of(policy, ports);
        if (policy.Approved is { } path)
        {
            var file = selection.Current.OrNull();
            return file is null || selection.FindWait(file) is null ? null : (file.Digest, path);
        }

        var kernel = ports.Kernel.Read();
        return ports.Kernel.Choose(policy.Patch, kernel.Release) is PatchChoice.Found(var patch) found
            && PatchStates.Check(found, kernel) == PatchState.Due && selection.FindWait(patch) is not null
                ? (patch.BuildId, patch.Name)
                : null;
    }
}
