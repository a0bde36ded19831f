global using PcmkKpatch.Host;
global using PcmkKpatch.Livepatch;
global using PcmkKpatch.Pacemaker;
global using PcmkKpatch.Packaging;
global using PcmkKpatch.Reboot;
global using PcmkKpatch.Stored;
