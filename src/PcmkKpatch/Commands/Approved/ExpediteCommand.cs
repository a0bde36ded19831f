namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch expedite: what waits for min_age on this node need not wait any more, on any node. With --now, the patch
/// does not wait for a window either.
/// </summary>
internal static class ExpediteCommand
{
    private const int Indent = 9;

    public static Subcommand Define(Services services)
    {
        var now = Subcommand.Flag("--now", "Roll out the waiting patch although no window is open");
        var yes = Subcommand.Flag("--yes", "Do not ask");
        return new(
            CommandGroup.Other, "expedite", "let an urgent fix skip min_age, or with --now the window", [now, yes],
            parsed => services.Preview(
                (ports, _) => Execute(services, ports, parsed.GetValue(now), parsed.GetValue(yes))))
        {
            Description = "For an urgent fix: the patch or the approved file that waits for min_age on this node need "
                + "not wait any more, on any node. If that file needs an update, it shows that first, and asks. With "
                + "--now, that one patch also needs no window for a day: it shows the failovers, and asks. Later "
                + "ones wait again. Holds, blackout, soak and the trial still apply.",
            Example = "pcmk-kpatch expedite --now",
        };
    }

    private static int Execute(Services services, NodePorts ports, bool isNow, bool isConfirmed)
    {
        if (ports.Host.ReadPolicy() is not { } policy)
            return Terminal.Refuse("the agent is stopped on this node. Type this on another one");
        var (young, patch) = (FindWaiting(ports, policy), isNow ? FindPatch(ports, policy) : null);
        if (isNow && patch is null)
            return Terminal.Refuse("no patch waits on this node. To see where one does: pcmk-kpatch status");
        if (!isNow && young is null)
            return Terminal.Refuse("nothing waits for min_age on this node. See: pcmk-kpatch status");
        var file = policy.Approved is null || young is null ? null : Selection.Of(policy, ports).Current.OrNull();
        var mustAsk = isNow;
        if (file?.IsAhead(ports.Kernel.Read().Release, ports.Updater.ReadInstalled) == true)
        {
            var report = new UpdateRequester(services, ports.Updates, new(UpdateKind.All)).ShowNextApproved();
            if (report.Preview is not { } preview)
                return report.Print(asJson: false);
            // What this node lacks of the file may all be excluded.
            mustAsk |= preview.ChangesNode;
        }

        if (patch is not null)
            ShowRollout(services, policy, patch.Value.Name);
        if (mustAsk && !isConfirmed && !Confirmation.Ask(Console.Out))
            return Confirmation.RefuseWithout();
        if (young is var (id, what))
        {
            Replace(Candidates.ExpeditedId, id);
            Terminal.Print($"{what} does not wait for min_age any more. To follow it: pcmk-kpatch status --watch");
        }

        if (patch is var (build, name))
        {
            var urgent = new UrgentPatch(build, DateTimeOffset.UtcNow + UrgentPatch.Lasts);
            Replace(Candidates.UrgentId, urgent.Text);
            var words = $"{name} needs no window until {TimeText.Utc(urgent.Until)}";
            OperatorAction.Announce(services.Host, Event.PatchExpedited, words);
            Terminal.Print($"{words}. To follow it: pcmk-kpatch status --watch");
        }

        return Exit.NothingToDo;
    }

    private static void Replace(string property, string text)
    {
        if (!CibStore.Swap(property, CibAdmin.QueryOwn(property), text))
            throw new ToolFailedException(property, null, "something else has just changed it. Try again");
    }

    private static void ShowRollout(Services services, Policy policy, string patch)
    {
        static void Write(string head, string text) => TerminalText.WriteWrapped(Console.Out, head, text, Indent);
        var plan = PlanCommand.ReportOf(services, node: null, PlanPurpose.Rollout);
        var time = Run.Estimate(policy, Fact.Try(JournalFile.OfThisNode.ReadLast).OrNull(), Work.None);
        var withoutWindows = policy.Timetable() with { Windows = Windows.None };
        var lasting = plan.Join(GateLevel.Refuse)
            .Where(issue => !ScheduleChecks.IsOfTimetable(issue.Id) && issue.Id != Catalogue.ScheduleMinAge.Id);
        foreach (var (head, text) in lasting.SelectMany(issue => issue.Lines("Waits")))
            Write(head, text);
        Write("Patch", patch);
        PlanText.PrintRollout(plan);
        Write("When", PlanSummary.When(withoutWindows, time, DateTimeOffset.UtcNow).Summary);
    }

    // The newest one, however young.
    private static (string Build, string Name)? FindPatch(NodePorts ports, Policy policy)
    {
        var kernel = ports.Kernel.Read();
        return ports.ChoosePatch(policy with { MinAge = TimeSpan.Zero }, kernel.Release) is PatchChoice.Found found
            && PatchStates.Check(found, kernel) == PatchState.Due
                ? (found.Module.BuildId, found.Module.Name)
                : null;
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
