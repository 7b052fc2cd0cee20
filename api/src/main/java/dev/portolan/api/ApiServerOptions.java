package dev.portolan.api;

import dev.portolan.api.kube.verb.ResourceInterceptor;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.validation.AdmissionCheck;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The configuration of an {@link ApiServer}. Create one with {@link #of} and adjust it with the
 * {@code with} methods.
 *
 * @param name the name of the served cluster, used in logs and thread names
 * @param endpoint the listen address and security settings
 * @param kubernetesVersion the version reported to clients, such as {@code v1.34.3}
 * @param collectsGarbage true if a garbage collector deletes dependents and clears the finalizers
 *     {@code foregroundDeletion} and {@code orphan}; if false, deletions do not wait for dependents
 * @param admissions the admission checks that run on every written object, in order
 * @param routes additional paths that are not part of the Kubernetes API
 * @param interceptor sees each resource request before the store does
 * @param translations admits the kinds whose objects stand for native objects
 * @param controllerFailure returns the reason why {@code /livez} fails, if any
 */
@RecordBuilder
public record ApiServerOptions(
        String name,
        ServingEndpoint endpoint,
        String kubernetesVersion,
        boolean collectsGarbage,
        List<AdmissionCheck> admissions,
        List<NonResourceRoute> routes,
        ResourceInterceptor interceptor,
        TranslationAdmission.Factory translations,
        Supplier<Optional<String>> controllerFailure)
        implements ApiServerOptionsBuilder.With {
    private static final String KUBERNETES_VERSION = "v1.34.3";

    public ApiServerOptions {
        admissions = List.copyOf(admissions);
        routes = List.copyOf(routes);
    }

    /** Returns options with no bearer tokens, admission checks or additional routes. */
    public static ApiServerOptions of(
            String name, String host, int port, CertificateAuthority authority) {
        return of(name, ServingEndpoint.of(host, port, authority));
    }

    /** Returns options with no admission checks or additional routes. */
    public static ApiServerOptions of(String name, ServingEndpoint endpoint) {
        return new ApiServerOptions(
                name,
                endpoint,
                KUBERNETES_VERSION,
                false,
                List.of(),
                List.of(),
                ResourceInterceptor.NONE,
                TranslationAdmission.NONE,
                Optional::empty);
    }

    public ApiServerOptions withTokens(BearerTokens tokens) {
        return withEndpoint(endpoint.withTokens(tokens));
    }

    public ApiServerOptions withGarbageCollection() {
        return withCollectsGarbage(true);
    }

    /** Returns a copy that also routes paths starting with {@code prefix} to the handler. */
    public ApiServerOptions withRoute(String prefix, NonResourceRoute.Handler handler) {
        return withAddedRoutes(List.of(new NonResourceRoute(prefix, false, handler)));
    }

    public ApiServerOptions withAddedRoutes(List<NonResourceRoute> added) {
        List<NonResourceRoute> newRoutes = new ArrayList<>(routes);
        newRoutes.addAll(added);
        return withRoutes(newRoutes);
    }
}
