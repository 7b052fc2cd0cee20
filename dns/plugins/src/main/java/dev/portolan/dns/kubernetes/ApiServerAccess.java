package dev.portolan.dns.kubernetes;

import java.nio.file.Path;
import java.util.Optional;

/** The address and credentials for a Kubernetes API server, as configured in the Corefile. */
public sealed interface ApiServerAccess {
    /** Access from a pod in the cluster, with the pod's service account. */
    record InCluster() implements ApiServerAccess {}

    /**
     * Access through an explicit URL.
     *
     * @param url for example {@code https://10.0.0.1:6443}
     */
    record Endpoint(String url, Optional<TlsFiles> tlsFiles) implements ApiServerAccess {}

    /**
     * The PEM files for mutual TLS: client certificate, client key, and the server's certificate
     * authority.
     */
    record TlsFiles(Path certificate, Path key, Path caCertificate) {}

    /**
     * Access through a kubeconfig file.
     *
     * @param context the context name, or empty for the file's current context
     */
    record KubeconfigFile(Path path, String context) implements ApiServerAccess {}
}
