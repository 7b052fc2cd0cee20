package dev.portolan.control.engines.etcd;

import com.google.common.base.Throwables;

import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.Objects;

import javax.net.ssl.SSLException;

/** A failure that leaves this node's state intact, so that it can try etcd again. */
final class EtcdException extends RuntimeException {
    enum Kind {
        /** There is no answer, or a stale one. A write may have taken effect. */
        UNAVAILABLE,
        /** etcd's quota is used up. */
        NO_SPACE,
        /** etcd's access control forbids the request. */
        DENIED,
        /** The certificates or the keys are wrong, and stay so until an operator acts. */
        UNUSABLE
    }

    private final Kind kind;

    EtcdException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    static EtcdException unavailable(String message) {
        return new EtcdException(Kind.UNAVAILABLE, message, null);
    }

    static EtcdException damaged(String key, String problem) {
        return new EtcdException(
                Kind.UNUSABLE,
                "the state in etcd is damaged: %s %s. Restore a snapshot of etcd, or a backup into an empty prefix"
                        .formatted(key, problem),
                null);
    }

    /** Translates a failure of jetcd into a message that says what to do. */
    static EtcdException of(URI endpoint, Throwable failure) {
        Throwable root = Throwables.getRootCause(failure);
        String cause =
                Objects.requireNonNullElse(root.getMessage(), root.toString())
                        .lines()
                        .findFirst()
                        .orElse("");
        Status.Code code = Status.fromThrowable(failure).getCode();
        if (cause.contains("database space exceeded")) {
            return new EtcdException(
                    Kind.NO_SPACE,
                    "etcd has used up its quota (NOSPACE): compact and defragment it or raise"
                            + " --quota-backend-bytes, then run etcdctl alarm disarm",
                    failure);
        }
        if (cause.contains("user name is empty")) {
            return new EtcdException(
                    Kind.DENIED,
                    ("etcd at %s denies access, because it finds no user name: its access control"
                         + " needs etcd 3.2 or newer with --client-cert-auth, and a client"
                         + " certificate with a common name")
                            .formatted(endpoint),
                    failure);
        }
        if (code == Status.Code.PERMISSION_DENIED) {
            return new EtcdException(
                    Kind.DENIED,
                    "etcd at %s denies access (%s): give the user in the client certificate's common name readwrite on the prefix"
                            .formatted(endpoint, cause),
                    failure);
        }
        if (Throwables.getCausalChain(failure).stream().anyMatch(SSLException.class::isInstance)) {
            return new EtcdException(
                    Kind.UNUSABLE,
                    ("TLS with etcd at %s failed (%s): control.etcd.tls.authority must be the CA of"
                         + " etcd's certificate, which must name this host, and etcd must trust the"
                         + " CA of control.etcd.tls.certificate")
                            .formatted(endpoint, cause),
                    failure);
        }
        return new EtcdException(
                Kind.UNAVAILABLE, "etcd at %s failed (%s)".formatted(endpoint, cause), failure);
    }

    Kind kind() {
        return kind;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
