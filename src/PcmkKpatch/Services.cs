using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace PcmkKpatch;

/// <summary>
/// The one place that connects commands and worker with the node and its cluster. No tool runs until one is used.
/// </summary>
internal sealed class Services
{
    public Services() => Cluster = new PacemakerCluster(() => Host.Node);

    public SysKernel Kernel { get; } = new();

    public ThisHost Host { get; } = new(CrmNode.LocalName);

    public PacemakerCluster Cluster { get; }

    public CibToken Tokens { get; } = new();

    public int RunWorker()
    {
        using var loggers = new LoggerFactory(
        [
            new LineLoggerProvider(LineLoggerProvider.ToJournal),
            new LineLoggerProvider(LineLoggerProvider.ToProgress),
        ]);
        var log = loggers.CreateLogger("pcmk-kpatch");
        CibWriter.ReadMembership = () => CibWriter.AskCluster(() => Host.Node);
        // Before the worker publishes its quarantines. If this fails, its first step tries again, and reports why.
        _ = Attempt.Run(() => FirstReleaseFiles.Adopt(Host));
        var packages = new Packages(log, Uptime);
        var kernel = new SysKernel(package: packages.Find, changeable: RootOnly.Problem);
        var cluster = new PacemakerCluster(() => Host.Node) { RestoresAttributes = true };
        // Each step replaces this forecast by its own.
        var ports = Ports(cluster, new PacemakerForecast(), kernel, packages);
        var process = new WorkerProcess(ports, cluster.BeginForecast, new FirstReleaseUpgrade(ports, log.Warn));
        var worker = new WorkerPorts(
            process, new NodePublisher(Host), new CibQuarantines(Host), Notifier: process, new WorkerLog(Host, log));
        return new WorkerLoop(new WorkerCycle(ports, worker, WorkerTimes.Default), log).Execute();
    }

    /// <summary>
    /// Gives the command what a run would see. Nothing is changed or fetched, and the cluster is asked only once.
    /// </summary>
    public T Preview<T>(Func<NodePorts, PacemakerForecast, T> command)
    {
        // sudo can keep the time zone of your terminal. A worker has that of the node.
        Environment.SetEnvironmentVariable("TZ", null);
        using var snapshot = new PacemakerForecast();
        var cluster = new PacemakerCluster(() => Host.Node, snapshot.Mon);
        var kernel = new SysKernel(changeable: RootOnly.Problem);
        return command(Ports(cluster, snapshot, kernel, new Packages(NullLogger.Instance, Uptime)), snapshot);
    }

    private NodePorts Ports(ICluster cluster, IImpactForecast forecast, IKernel kernel, IPackages packages) => new(
        Cluster: cluster,
        Tokens: Tokens,
        Holds: new CibHolds(),
        Forecast: forecast,
        Kernel: kernel,
        Health: new HealthReader(),
        Packages: packages,
        Boot: new BootFolder(),
        BootLoader: new BootLoader(),
        Probation: new ProbationStore(),
        Journal: JournalFile.OfThisNode,
        Host: Host,
        Rehearsals: new CibRehearsals(),
        Lockspaces: new Lockspaces(),
        Trials: new Trials(),
        Copies: new PatchCopies(),
        Updates: new CibUpdates(),
        Updater: new Updater(),
        Software: new ClusterSoftware(),
        Halts: new CibHalts(),
        Setup: new NodeSetup(),
        Candidates: new Candidates(),
        Reports: new ReportExchange(),
        Memory: new StoredMemory(Host));

    private static TimeSpan Uptime() => ThisHost.Now().Uptime;
}
