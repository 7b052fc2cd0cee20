package dev.portolan.cli.command;

import com.google.common.base.Throwables;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ClientException.Reason;
import dev.portolan.model.cluster.MemberException;

import org.slf4j.helpers.NOP_FallbackServiceProvider;

import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * Runs a command, and turns any failure into a message on standard error and an {@link ExitCode}.
 */
public final class FailureReporter implements IExecutionStrategy {
    @Option(
            names = "--stack-trace",
            scope = ScopeType.INHERIT,
            description = "Prints the stack trace of a failure, and the log.")
    private boolean stackTrace;

    @Override
    public int execute(ParseResult parsed) {
        CommandLine command = parsed.asCommandLineList().getLast();
        try {
            return new RunLast().execute(parsed);
        } catch (ExecutionException e) {
            return report(e.getCause() == null ? e : e.getCause(), command).value();
        } catch (LinkageError | AssertionError | StackOverflowError e) {
            return report(e, command).value();
        } finally {
            command.getOut().flush();
            command.getErr().flush();
        }
    }

    /**
     * Like {@link #execute}, but turns the log off for a command that prints a result, because
     * libraries log stack traces for failures that the command reports itself. Affects the whole
     * process, and works only before the first logger is created.
     */
    public int executeWithoutLog(ParseResult parsed) {
        if (!stackTrace
                && parsed.asCommandLineList().getLast().getCommandSpec().findOption("--output")
                        != null) {
            if (System.getProperty("portolan.log.level") == null
                    && System.getProperty("portolan.log.libraries") == null) {
                // Skips Logback's configuration.
                System.setProperty("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
                System.setProperty("slf4j.internal.verbosity", "WARN");
            }
            System.getProperties().putIfAbsent("portolan.log.level", "OFF");
            System.getProperties().putIfAbsent("portolan.log.libraries", "OFF");
        }
        return execute(parsed);
    }

    private ExitCode report(Throwable failure, CommandLine command) {
        PrintWriter err = command.getErr();
        boolean isBug =
                Throwables.getCausalChain(failure).stream().noneMatch(FailureReporter::isExpected);
        err.println(
                isBug
                        ? "error: internal error: "
                                + failure
                                + "; please report it, with the output of --stack-trace"
                        : "error: " + describe(failure));
        if (stackTrace) {
            failure.printStackTrace(err);
        }
        Reason reason = isBug ? Reason.NO_RESULT : reasonOf(failure);
        if (reason == Reason.UNFINISHED) {
            return ExitCode.UNFINISHED;
        }
        Optional<ChangeTracker> change = changeTracker(command.getCommandSpec());
        if (reason != Reason.REJECTED && change.isPresent()) {
            Optional<String> uncertainty = change.get().uncertainty(reason);
            err.println(uncertainty.orElse("Nothing was changed."));
            if (uncertainty.isPresent()) {
                return ExitCode.OUTCOME_UNKNOWN;
            }
        }
        if (isBug) {
            return ExitCode.INTERNAL_ERROR;
        }
        return command.getCommand() instanceof DiffCommand
                ? ExitCode.DIFF_FAILED
                : ExitCode.FAILURE;
    }

    /** Returns the tracker among a command's mixins; empty if the command changes no cluster. */
    public static Optional<ChangeTracker> changeTracker(CommandSpec command) {
        return command.userObject() instanceof ChangeTracker tracker
                ? Optional.of(tracker)
                : command.mixins().values().stream()
                        .flatMap(mixin -> changeTracker(mixin).stream())
                        .findFirst();
    }

    /** Returns true for the exceptions that bad input or the environment causes. */
    private static boolean isExpected(Throwable failure) {
        return failure instanceof IOException
                || failure.getClass().getName().startsWith("dev.portolan.")
                || (failure.getMessage() != null
                        && (failure instanceof IllegalArgumentException
                                || failure instanceof IllegalStateException));
    }

    static Reason reasonOf(Throwable failure) {
        return switch (failure) {
            case ClientException client -> client.reason();
            case MemberException member
                    when member.reason() == MemberException.Reason.UNREACHABLE ->
                    Reason.NO_RESULT;
            default -> Reason.REJECTED;
        };
    }

    /** Returns the message, followed by those of its causes that it does not quote. */
    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        String message = failure.getMessage();
        if (cause != null && (message == null || message.equals(cause.toString()))) {
            return describe(cause);
        }
        return switch (failure) {
            case NoSuchFileException _ -> message + ": no such file or directory";
            case AccessDeniedException _ -> message + ": permission denied";
            case FileAlreadyExistsException _ -> message + ": a file of this name exists";
            default -> {
                String text = message == null ? failure.getClass().getSimpleName() : message;
                // Portolan's own exceptions have a complete message.
                yield cause == null
                                || failure.getClass().getName().startsWith("dev.portolan.")
                                || text.contains(describe(cause))
                        ? text
                        : text + ": " + describe(cause);
            }
        };
    }
}
