global using PcmkKpatch.Host;
global using PcmkKpatch.Livepatch;
global using PcmkKpatch.Pacemaker;
global using PcmkKpatch.Stored;
