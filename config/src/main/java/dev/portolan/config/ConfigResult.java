package dev.portolan.config;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of reading the daemon's settings: either the validated settings or all their problems.
 */
public sealed interface ConfigResult {
    record Valid(PortolanConfig config) implements ConfigResult {}

    /** Rejected settings, with the problems in the order in which they were found. */
    record Invalid(List<ConfigProblem> problems) implements ConfigResult {
        public Invalid {
            problems = List.copyOf(problems);
        }

        /** Returns one line of text for each problem. */
        public String describe() {
            return problems.stream().map(ConfigProblem::toString).collect(Collectors.joining("\n"));
        }
    }
}
