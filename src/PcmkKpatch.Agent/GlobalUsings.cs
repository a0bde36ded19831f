global using PcmkKpatch.Compatibility;
global using PcmkKpatch.Host;
global using PcmkKpatch.Livepatch;
global using PcmkKpatch.Pacemaker;
