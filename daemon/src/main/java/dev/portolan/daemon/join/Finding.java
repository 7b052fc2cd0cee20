package dev.portolan.daemon.join;

import dev.portolan.model.cluster.ClusterName;

/**
 * The result of one check of {@code portolan doctor}.
 *
 * @param fix the action that resolves the finding; empty if the check passed
 */
public record Finding(String check, Result result, String message, String fix) {
    /**
 * The outcome of a check. Only {@link #FAILED} makes the command fail.
 */
    public enum Result {
        OK,
        WARNING,
        FAILED,
        SKIPPED
    }

    static Finding ok(String check, String message) {
        return new Finding(check, Result.OK, message, "");
    }

    static Finding warning(String check, String message, String fix) {
        return new Finding(check, Result.WARNING, message, fix);
    }

    static Finding failed(String check, String message, String fix) {
        return new Finding(check, Result.FAILED, message, fix);
    }

    static Finding skipped(String check, String message, String fix) {
        return new Finding(check, Result.SKIPPED, message, fix);
    }

    static String joinAgain(ClusterName member) {
        return "run `portolan join " + member + " --member-kubeconfig FILE`";
    }
}
