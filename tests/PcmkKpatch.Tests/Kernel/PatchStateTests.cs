using NUnit.Framework;

namespace PcmkKpatch.Tests.Kernel;

public sealed class PatchStateTests
{
    private static readonly PatchChoice s_wanted = new PatchChoice.Found(Views.Module);

    [Test]
    public void a_patch_that_is_not_loaded_is_due() => Expect(PatchState.Due, []);

    [Test]
    public void the_same_build_in_force_is_not_due() =>
        Expect(PatchState.InForce, [new(Views.Module.Name, true, false, "ABCD")]);

    [Test]
    public void another_build_of_the_same_name_is_due() =>
        Expect(PatchState.Due, [new(Views.Module.Name, true, false, "0001")]);

    [Test]
    public void a_patch_in_transition_is_still_due() =>
        Expect(PatchState.Due, [new(Views.Module.Name, true, true, "abcd")]);

    [Test]
    public void a_patch_that_is_being_disabled_is_due() =>
        Expect(PatchState.Due, [new(Views.Module.Name, false, true, "abcd")]);

    [Test]
    public void a_patch_is_due_if_only_an_older_one_is_in_force() =>
        Expect(PatchState.Due, [new("kpatch_1_0", true, false, "0001")]);

    [Test]
    public void a_patch_is_not_due_if_a_newer_one_is_in_force() =>
        Expect(PatchState.NewerInForce, [new("kpatch_1_2", true, false, "0001")]);

    [Test]
    public void a_newer_patch_in_transition_does_not_count() =>
        Expect(PatchState.Due, [new("kpatch_1_2", true, true, "0001")]);

    [Test]
    public void without_a_patch_nothing_is_installed() =>
        Assert.That(
            PatchStates.Check(new PatchChoice.None(), Views.Kernel), Is.EqualTo(PatchState.NothingInstalled));

    [Test]
    public void an_invalid_patch_is_unusable() =>
        Assert.That(
            PatchStates.Check(new PatchChoice.Unusable(new Issue("patch.x", "", "")), Views.Kernel),
            Is.EqualTo(PatchState.Unusable));

    private static void Expect(PatchState state, LivePatch[] patches)
    {
        var kernel = Views.Kernel with { Patches = patches };
        Assert.That(PatchStates.Check(s_wanted, kernel), Is.EqualTo(state));
        Assert.That(
            DueWork.Find(reboot: null, s_wanted, kernel).SingleOrDefault()?.Work.Patch,
            Is.EqualTo(state == PatchState.Due ? Views.Module : null));
    }
}
