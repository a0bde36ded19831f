global using PcmkKpatch.Commands;
global using PcmkKpatch.Compatibility;
global using PcmkKpatch.Host;
global using PcmkKpatch.Livepatch;
global using PcmkKpatch.Pacemaker;
global using PcmkKpatch.Updates;
global using PcmkKpatch.Report;
global using PcmkKpatch.Worker;
