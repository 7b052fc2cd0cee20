package dev.portolan.cli.join;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCredential;

import java.time.Instant;

/**
 * The result of one check of {@code portolan doctor}.
 *
 * @param fix the action that resolves the finding; empty if the check passed
 */
public record DoctorFinding(String check, Result result, String message, String fix) {
    /** The outcome of a check. Only {@link #FAILED} makes the command fail. */
    public enum Result {
        OK,
        WARNING,
        FAILED,
        SKIPPED
    }

    static DoctorFinding ok(String check, String message) {
        return new DoctorFinding(check, Result.OK, message, "");
    }

    static DoctorFinding warning(String check, String message, String fix) {
        return new DoctorFinding(check, Result.WARNING, message, fix);
    }

    static DoctorFinding failed(String check, String message, String fix) {
        return new DoctorFinding(check, Result.FAILED, message, fix);
    }

    static DoctorFinding skipped(String check, String message, String fix) {
        return new DoctorFinding(check, Result.SKIPPED, message, fix);
    }

    static DoctorFinding ofExpiry(MemberCredential credential, Instant now, String fix) {
        String message = credential.name() + " expires " + credential.expires();
        if (now.isAfter(credential.expires())) {
            return failed("expiry", credential.name() + " has expired, or is unreadable", fix);
        }
        return now.isAfter(credential.warnAfter())
                ? warning("expiry", message, fix)
                : ok("expiry", message);
    }

    static String rejoinAdvice(ClusterName member) {
        return "run `portolan join " + member + " --member-kubeconfig FILE`";
    }
}
