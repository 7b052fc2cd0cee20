package dev.portolan.dns.corefile;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown if a Corefile is invalid. Lists all errors that were found. */
public final class CorefileException extends RuntimeException {
    private final transient List<CorefileProblem> problems;

    public CorefileException(List<CorefileProblem> problems) {
        super(problems.stream().map(CorefileProblem::toString).collect(Collectors.joining("\n")));
        this.problems = List.copyOf(problems);
    }

    public CorefileException(CorefileProblem problem) {
        this(List.of(problem));
    }

    /** Returns the errors; there is at least one. */
    public List<CorefileProblem> problems() {
        return problems;
    }
}
