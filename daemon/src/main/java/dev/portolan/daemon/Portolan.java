package dev.portolan.daemon;

import dev.portolan.cli.command.AdoptCommand;
import dev.portolan.cli.command.ApproveCommand;
import dev.portolan.cli.command.CompletionCommand;
import dev.portolan.cli.command.ConsoleCommand;
import dev.portolan.cli.command.DiffCommand;
import dev.portolan.cli.command.DoctorCommand;
import dev.portolan.cli.command.DrCommand;
import dev.portolan.cli.command.DrainCommand;
import dev.portolan.cli.command.ExitCode;
import dev.portolan.cli.command.ExplainCommand;
import dev.portolan.cli.command.FailureReporter;
import dev.portolan.cli.command.JoinCommand;
import dev.portolan.cli.command.JoinTokenCommand;
import dev.portolan.cli.command.MigrateCommand;
import dev.portolan.cli.command.NodesCommand;
import dev.portolan.cli.command.PauseCommand;
import dev.portolan.cli.command.PlaceCommand;
import dev.portolan.cli.command.PolicyCommand;
import dev.portolan.cli.command.RebalanceCommand;
import dev.portolan.cli.command.ReleaseCommand;
import dev.portolan.cli.command.ResumeCommand;
import dev.portolan.cli.command.RevokeCommand;
import dev.portolan.cli.command.RolloutCommand;
import dev.portolan.cli.command.StatusCommand;
import dev.portolan.cli.command.StraysCommand;
import dev.portolan.cli.command.TakeOverCommand;
import dev.portolan.cli.command.TakeSchemasCommand;
import dev.portolan.cli.command.UnjoinCommand;
import dev.portolan.cli.command.UpgradeCommand;
import dev.portolan.cli.command.WhatIfCommand;
import dev.portolan.daemon.command.AgentCommand;
import dev.portolan.daemon.command.AuthorityCommand;
import dev.portolan.daemon.command.BackupCommand;
import dev.portolan.daemon.command.ChartHookCommand;
import dev.portolan.daemon.command.ConfigCommand;
import dev.portolan.daemon.command.DaemonCommand;
import dev.portolan.daemon.command.DemoCommand;
import dev.portolan.daemon.command.DnsCommand;
import dev.portolan.daemon.command.EncryptionCommand;
import dev.portolan.daemon.command.GatewayAgentCommand;
import dev.portolan.daemon.command.InitCommand;
import dev.portolan.daemon.command.VolumeAgentCommand;
import dev.portolan.dns.socket.UdpSocket;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.telemetry.JdkLogBridge;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ScopeType;

import java.util.List;
import java.util.Optional;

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
                    StraysCommand.class,
                    StatusCommand.class,
                    ConsoleCommand.class,
                    DoctorCommand.class,
                    AgentCommand.class,
                    VolumeAgentCommand.class,
                    GatewayAgentCommand.class,
                    ChartHookCommand.class,
                    ConfigCommand.class,
                    MigrateCommand.class,
                    DnsCommand.class,
                    ExplainCommand.class,
                    PlaceCommand.class,
                    PolicyCommand.class,
                    ReleaseCommand.class,
                    DiffCommand.class,
                    WhatIfCommand.class,
                    RebalanceCommand.class,
                    ApproveCommand.class,
                    DrainCommand.class,
                    TakeSchemasCommand.class,
                    RolloutCommand.class,
                    DrCommand.class,
                    NodesCommand.class,
                    UpgradeCommand.class,
                    BackupCommand.class,
                    EncryptionCommand.class,
                    AuthorityCommand.class,
                    RevokeCommand.class,
                    PauseCommand.class,
                    TakeOverCommand.class,
                    ResumeCommand.class,
                    CompletionCommand.class,
                    HelpCommand.class);

    private Portolan() {}

    public static void main(String[] arguments) {
        int exitCode = run(arguments);
        // Returning is faster, because System.exit searches every jar for a logger.
        if (exitCode != ExitCode.SUCCESS.value() || fixedAnswer(arguments).isEmpty()) {
            System.exit(exitCode);
        }
    }

    /** Runs a command line, and returns its exit code. */
    static int run(String... arguments) {
        Optional<String> answer = fixedAnswer(arguments);
        answer.ifPresent(System.out::print);
        int exitCode = answer.isPresent() ? ExitCode.SUCCESS.value() : execute(arguments);
        if (exitCode == ExitCode.SUCCESS.value() && System.out.checkError()) {
            System.err.println("error: cannot write to standard output");
            return ExitCode.OUTPUT_LOST.value();
        }
        return exitCode;
    }

    /**
     * Returns the output of a command line that needs no parser. Starting picocli takes 0.2 s,
     * because its class files are too old for the AOT cache.
     */
    private static Optional<String> fixedAnswer(String[] arguments) {
        return switch (arguments.length == 1 ? arguments[0] : "") {
            case "-h", "--help", "help" -> Optional.of(RootHelp.TEXT);
            case "-V", "--version" -> Optional.of(VersionProvider.line() + "\n");
            default -> Optional.empty();
        };
    }

    private static int execute(String[] arguments) {
        reserveCarrierThreads();
        JdkLogBridge.register();
        // Otherwise picocli opens every jar on the class path at startup to look for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        if (isDnsCommand(arguments)) {
            // Prepare UDP socket support in parallel with argument parsing.
            Thread.ofPlatform().daemon().name("sockets").start(UdpSocket::warmUp);
        }
        var failures = new FailureReporter();
        return commandLine(commandsToLoad(arguments), failures)
                .setExecutionStrategy(failures::executeWithoutLog)
                .execute(arguments);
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

    /**
     * Returns the command line with the subcommands that these arguments need; without arguments,
     * with all. It prints failures without a stack trace.
     */
    public static CommandLine commandLine(String... arguments) {
        return commandLine(commandsToLoad(arguments), new FailureReporter());
    }

    /**
     * Returns the subcommands to register: only the one that runs, because introspecting all takes
     * half a second. Help, completion and the suggestions for an unknown name need all.
     */
    static List<Class<?>> commandsToLoad(String... arguments) {
        String name = arguments.length == 0 ? "" : arguments[0];
        return COMMANDS.stream()
                .filter(type -> type != HelpCommand.class && type != CompletionCommand.class)
                .filter(type -> type.getAnnotation(Command.class).name().equals(name))
                .findFirst()
                .map(List::<Class<?>>of)
                .orElse(COMMANDS);
    }

    private static CommandLine commandLine(List<Class<?>> commands, FailureReporter failures) {
        CommandLine commandLine = new CommandLine(new Portolan());
        commandLine.addMixin("failures", failures);
        commands.forEach(commandLine::addSubcommand);
        commandLine.registerConverter(ClusterName.class, Portolan::parseClusterName);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.getHelpSectionMap().clear();
        commandLine
                .getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_HEADER, _ -> RootHelp.TEXT);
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
