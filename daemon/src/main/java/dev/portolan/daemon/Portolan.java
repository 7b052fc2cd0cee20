package dev.portolan.daemon;

import dev.portolan.api.security.CertificateAuthorityException;
import dev.portolan.control.backup.BackupException;
import dev.portolan.control.encryption.EncryptionException;
import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.command.AgentCommand;
import dev.portolan.daemon.command.BackupCommand;
import dev.portolan.daemon.command.ConfigCommand;
import dev.portolan.daemon.command.DaemonCommand;
import dev.portolan.daemon.command.DemoCommand;
import dev.portolan.daemon.command.DnsCommand;
import dev.portolan.daemon.command.DoctorCommand;
import dev.portolan.daemon.command.DrainCommand;
import dev.portolan.daemon.command.EncryptionCommand;
import dev.portolan.daemon.command.ExplainCommand;
import dev.portolan.daemon.command.JoinCommand;
import dev.portolan.daemon.command.JoinTokenCommand;
import dev.portolan.daemon.command.NodesCommand;
import dev.portolan.daemon.command.PlaceCommand;
import dev.portolan.daemon.command.RebalanceCommand;
import dev.portolan.daemon.command.StatusCommand;
import dev.portolan.daemon.command.UnjoinCommand;
import dev.portolan.daemon.command.WhatIfCommand;
import dev.portolan.dns.socket.UdpSocket;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.net.PemException;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.ScopeType;

import java.util.List;

/**
 * The command line: {@code portolan}, and {@code kubectl portolan} where it is on the path under
 * that name.
 */
@Command(
        name = "portolan",
        description = "Places work, volumes and names across Kubernetes clusters.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        version = "portolan 0.1.0")
public final class Portolan {
    private static final List<Class<?>> COMMANDS =
            List.of(
                    DemoCommand.class,
                    DaemonCommand.class,
                    JoinCommand.class,
                    JoinTokenCommand.class,
                    UnjoinCommand.class,
                    StatusCommand.class,
                    DoctorCommand.class,
                    AgentCommand.class,
                    ConfigCommand.class,
                    DnsCommand.class,
                    ExplainCommand.class,
                    PlaceCommand.class,
                    WhatIfCommand.class,
                    RebalanceCommand.class,
                    DrainCommand.class,
                    NodesCommand.class,
                    BackupCommand.class,
                    EncryptionCommand.class,
                    HelpCommand.class);

    private Portolan() {}

    public static void main(String[] arguments) {
        // For Groovy, which nobody has here, every library would be opened before the first word is
        // read.
        System.setProperty("picocli.disable.closures", "true");
        if (isResolver(arguments)) {
            // Beside the reading of the command line, on another processor.
            Thread.ofPlatform().daemon().name("sockets").start(UdpSocket::prepare);
        }
        System.exit(commandLine(wanted(arguments)).execute(arguments));
    }

    private static ClusterName clusterName(String text) {
        try {
            return new ClusterName(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(e.getMessage());
        }
    }

    private static boolean isResolver(String[] arguments) {
        return arguments.length > 0 && arguments[0].equals("dns");
    }

    /** The command line with errors of the client told in one line. */
    public static CommandLine commandLine() {
        return commandLine(COMMANDS);
    }

    /**
     * The resolver alone where it is asked for: to read the options of all commands takes as long
     * as to start it.
     */
    private static List<Class<?>> wanted(String[] arguments) {
        return isResolver(arguments) ? List.of(DnsCommand.class) : COMMANDS;
    }

    private static CommandLine commandLine(List<Class<?>> commands) {
        CommandLine line = new CommandLine(new Portolan());
        commands.forEach(line::addSubcommand);
        line.registerConverter(ClusterName.class, Portolan::clusterName);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((exception, command, result) -> {
            if (exception instanceof ClientException
                    || exception instanceof BackupException
                    || exception instanceof EncryptionException
                    || exception instanceof CertificateAuthorityException
                    || exception instanceof PemException
                    || exception instanceof MemberException) {
                command.getErr().println("error: " + exception.getMessage());
                return 1;
            }
            throw exception;
        });
        return line;
    }
}
