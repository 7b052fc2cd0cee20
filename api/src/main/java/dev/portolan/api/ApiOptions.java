package dev.portolan.api;

import dev.portolan.api.admission.Admission;
import dev.portolan.api.kube.protocol.RawRoute;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;

import java.util.ArrayList;
import java.util.List;

/**
 * The configuration of an {@link ApiServer}. Create one with {@link #of} and adjust it with the {@code with} methods.
 * @param name the name of the served cluster, used in logs and thread names
 * @param endpoint the listen address and security settings
 * @param kubernetesVersion the version reported to clients, such as {@code v1.32.5}
 * @param collectsGarbage true if a garbage collector deletes dependents and clears the finalizers {@code foregroundDeletion} and {@code orphan}; if false, deletions do not wait for dependents
 * @param admissions the admission checks that run on every written object, in order
 * @param routes additional paths that are not part of the Kubernetes API
 */
public record ApiOptions(
        String name,
        Endpoint endpoint,
        String kubernetesVersion,
        boolean collectsGarbage,
        List<Admission> admissions,
        List<RawRoute> routes) {
    private static final String KUBERNETES_VERSION = "v1.32.5";

    public ApiOptions {
        admissions = List.copyOf(admissions);
        routes = List.copyOf(routes);
    }

    /**
 * Returns options with no bearer tokens, admission checks or additional routes.
 */
    public static ApiOptions of(
            String name, String host, int port, CertificateAuthority authority) {
        return of(name, Endpoint.of(host, port, authority));
    }

    /**
 * Returns options with no admission checks or additional routes.
 */
    public static ApiOptions of(String name, Endpoint endpoint) {
        return new ApiOptions(name, endpoint, KUBERNETES_VERSION, false, List.of(), List.of());
    }

    public ApiOptions withServerNames(List<String> names) {
        return with(endpoint.withServerNames(names));
    }

    public ApiOptions withTokens(BearerTokens known) {
        return with(endpoint.withTokens(known));
    }

    private ApiOptions with(Endpoint other) {
        return new ApiOptions(name, other, kubernetesVersion, collectsGarbage, admissions, routes);
    }

    public ApiOptions withGarbageCollection() {
        return new ApiOptions(name, endpoint, kubernetesVersion, true, admissions, routes);
    }

    public ApiOptions withAdmissions(List<Admission> checks) {
        return new ApiOptions(name, endpoint, kubernetesVersion, collectsGarbage, checks, routes);
    }

    /**
 * Returns a copy that also routes paths starting with {@code prefix} to the handler.
 */
    public ApiOptions withRoute(String prefix, RawRoute.Handler handler) {
        List<RawRoute> more = new ArrayList<>(routes);
        more.add(new RawRoute(prefix, handler));
        return new ApiOptions(name, endpoint, kubernetesVersion, collectsGarbage, admissions, more);
    }
}
