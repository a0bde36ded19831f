global using PcmkKpatch.Commands;
global using PcmkKpatch.Host;
global using PcmkKpatch.Livepatch;
global using PcmkKpatch.Pacemaker;
global using PcmkKpatch.Report;
global using PcmkKpatch.Stored;
global using PcmkKpatch.Worker;
