package dev.portolan.members.connect;

import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.MessageText;

import java.security.cert.CertificateException;

/**
 * The reason why a health probe found a member cluster unusable.
 *
 * @param detail the error message of the API server or the network stack
 */
public record ProbeFailure(Reason reason, String detail) {
    public ProbeFailure {
        detail = MessageText.abbreviateMiddle(detail);
    }

    /**
     * The reasons of the condition {@code Ready=False}, each with its remedy. The liveness {@code
     * REFUSING} means that the member is up, so the failure starts no failover; {@code NONE} means
     * that there is no sign that it can run pods.
     */
    public enum Reason {
        Unreachable(
                ProbeLiveness.NONE,
                "check that the member is up and that the control nodes can reach its API server"),
        InvalidResponse(
                ProbeLiveness.NONE,
                "check that the endpoint is a Kubernetes API server, and any proxy in front of it"),
        NoReadyNodes(ProbeLiveness.NONE, "check the member's nodes with `kubectl describe nodes`"),
        ApiFailing(
                ProbeLiveness.REFUSING,
                "check the member's API server and etcd with `kubectl get --raw"
                        + " '/readyz?verbose'`"),
        TooLarge(
                ProbeLiveness.REFUSING,
                "delete objects in the member, or raise the Java heap size"),
        Throttled(
                ProbeLiveness.REFUSING,
                "lower the load on the member's API server, or give Portolan a FlowSchema of higher"
                        + " priority"),
        CredentialsInvalid(
                ProbeLiveness.REFUSING,
                "run `portolan join` again, or update the Secret in spec.credentialsRef"),
        DuplicateCluster(
                ProbeLiveness.REFUSING,
                "delete this MemberCluster, or point it at another cluster"),
        WrongCluster(
                ProbeLiveness.NONE,
                "correct the endpoint; if the cluster was rebuilt, unjoin it and join it again"),
        Forbidden(
                ProbeLiveness.REFUSING,
                "grant the missing permission, or run `portolan join` again");

        public final ProbeLiveness liveness;
        private final String remedy;

        Reason(ProbeLiveness liveness, String remedy) {
            this.liveness = liveness;
            this.remedy = remedy;
        }
    }

    /** Classifies an unexpected response. */
    public static ProbeFailure of(MemberApi.Response response) {
        return of(response.code(), response.body().kind().equals("Status"), response.message());
    }

    /**
     * Classifies an HTTP status code.
     *
     * @param fromKubernetes whether the body was a Kubernetes {@code Status}; a load balancer in
     *     front of a dead member answers 503 too, but without one
     */
    public static ProbeFailure of(int code, boolean fromKubernetes, String detail) {
        Reason reason =
                switch (code) {
                    case 401 -> Reason.CredentialsInvalid;
                    case 403 -> Reason.Forbidden;
                    case 429 -> Reason.Throttled;
                    default -> fromKubernetes ? Reason.ApiFailing : Reason.InvalidResponse;
                };
        return new ProbeFailure(reason, detail);
    }

    /** Classifies a request that failed. */
    public static ProbeFailure of(MemberException failure) {
        String detail = String.valueOf(failure.getMessage());
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new ProbeFailure(
                        Reason.CredentialsInvalid,
                        "the member's certificate is not trusted: " + detail);
            }
        }
        boolean responded = failure.reason() != MemberException.Reason.UNREACHABLE;
        return new ProbeFailure(responded ? Reason.ApiFailing : Reason.Unreachable, detail);
    }

    /**
     * Returns true if the failure lasts until the credentials, permissions or endpoint are
     * corrected.
     */
    public boolean isAccessFailure() {
        return reason == Reason.CredentialsInvalid
                || reason == Reason.Forbidden
                || reason == Reason.WrongCluster
                || reason == Reason.DuplicateCluster;
    }

    /** Returns the condition's message: the detail and the remedy. */
    public String message() {
        return detail + "; " + reason.remedy;
    }
}
