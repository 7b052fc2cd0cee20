package dev.portolan.daemon;

import dev.portolan.daemon.command.AdoptCommand;
import dev.portolan.daemon.command.AgentCommand;
import dev.portolan.daemon.command.BackupCommand;
import dev.portolan.daemon.command.CompletionCommand;
import dev.portolan.daemon.command.ConfigCommand;
import dev.portolan.daemon.command.ConsoleCommand;
import dev.portolan.daemon.command.DaemonCommand;
import dev.portolan.daemon.command.DemoCommand;
import dev.portolan.daemon.command.DiffCommand;
import dev.portolan.daemon.command.DnsCommand;
import dev.portolan.daemon.command.DoctorCommand;
import dev.portolan.daemon.command.DrCommand;
import dev.portolan.daemon.command.DrainCommand;
import dev.portolan.daemon.command.EncryptionCommand;
import dev.portolan.daemon.command.ExitCode;
import dev.portolan.daemon.command.ExplainCommand;
import dev.portolan.daemon.command.FailureReporter;
import dev.portolan.daemon.command.InitCommand;
import dev.portolan.daemon.command.JoinCommand;
import dev.portolan.daemon.command.JoinTokenCommand;
import dev.portolan.daemon.command.MigrateCommand;
import dev.portolan.daemon.command.NodesCommand;
import dev.portolan.daemon.command.PlaceCommand;
import dev.portolan.daemon.command.RebalanceCommand;
import dev.portolan.daemon.command.RolloutCommand;
import dev.portolan.daemon.command.StatusCommand;
import dev.portolan.daemon.command.UnjoinCommand;
import dev.portolan.daemon.command.VolumeAgentCommand;
import dev.portolan.daemon.command.WhatIfCommand;
import dev.portolan.daemon.telemetry.JdkLogBridge;
import dev.portolan.dns.socket.UdpSocket;
import dev.portolan.model.cluster.ClusterName;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ScopeType;

import java.util.List;

/**
 * The main class of the {@code portolan} command. It also runs as {@code kubectl portolan} when
 * installed as a kubectl plugin.
 */
@Command(
        name = "portolan",
        description =
                "Schedules workloads, replicates volumes and serves DNS across Kubernetes"
                        + " clusters.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = VersionProvider.class)
public final class Portolan {
    private static final int MIN_CARRIER_THREADS = 8;

    private static final List<Class<?>> COMMANDS =
            List.of(
                    DemoCommand.class,
                    InitCommand.class,
                    DaemonCommand.class,
                    JoinCommand.class,
                    JoinTokenCommand.class,
                    UnjoinCommand.class,
                    AdoptCommand.class,
                    StatusCommand.class,
                    ConsoleCommand.class,
                    DoctorCommand.class,
                    AgentCommand.class,
                    VolumeAgentCommand.class,
                    ConfigCommand.class,
                    MigrateCommand.class,
                    DnsCommand.class,
                    ExplainCommand.class,
                    PlaceCommand.class,
                    DiffCommand.class,
                    WhatIfCommand.class,
                    RebalanceCommand.class,
                    DrainCommand.class,
                    RolloutCommand.class,
                    DrCommand.class,
                    NodesCommand.class,
                    BackupCommand.class,
                    EncryptionCommand.class,
                    CompletionCommand.class,
                    HelpCommand.class);

    private Portolan() {}

    public static void main(String[] arguments) {
        reserveCarrierThreads();
        JdkLogBridge.register();
        // Otherwise picocli opens every jar on the class path at startup to look for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        if (isDnsCommand(arguments)) {
            // Prepare UDP socket support in parallel with argument parsing.
            Thread.ofPlatform().daemon().name("sockets").start(UdpSocket::warmUp);
        }
        var failures = new FailureReporter();
        int exitCode =
                commandLine(commandsToLoad(arguments), failures)
                        .setExecutionStrategy(failures::executeWithoutLog)
                        .execute(arguments);
        if (exitCode == ExitCode.SUCCESS.value() && System.out.checkError()) {
            System.err.println("error: cannot write to standard output");
            exitCode = ExitCode.OUTPUT_LOST.value();
        }
        System.exit(exitCode);
    }

    private static ClusterName parseClusterName(String text) {
        try {
            return new ClusterName(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    private static boolean isDnsCommand(String[] arguments) {
        return arguments.length > 0 && arguments[0].equals("dns");
    }

    /** Returns the command line with all subcommands. It prints failures without a stack trace. */
    public static CommandLine commandLine() {
        return commandLine(COMMANDS, new FailureReporter());
    }

    /**
     * Returns the subcommands to register. {@code portolan dns} loads only itself, because
     * introspecting all commands takes as long as starting the resolver.
     */
    private static List<Class<?>> commandsToLoad(String[] arguments) {
        return isDnsCommand(arguments) ? List.of(DnsCommand.class) : COMMANDS;
    }

    private static CommandLine commandLine(List<Class<?>> commands, FailureReporter failures) {
        CommandLine commandLine = new CommandLine(new Portolan());
        commandLine.addMixin("failures", failures);
        commands.forEach(commandLine::addSubcommand);
        commandLine.registerConverter(ClusterName.class, Portolan::parseClusterName);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);

        commandLine.setExecutionStrategy(failures);
        return commandLine;
    }

    /**
     * Gives virtual threads more carriers than a small machine has cores. In Java 25 a virtual
     * thread is pinned during class initialization (JEP 491), so two of them can block two carriers
     * while the thread that they wait for needs one.
     */
    private static void reserveCarrierThreads() {
        int carriers = Math.max(MIN_CARRIER_THREADS, Runtime.getRuntime().availableProcessors());
        System.getProperties()
                .putIfAbsent("jdk.virtualThreadScheduler.parallelism", Integer.toString(carriers));
    }
}
