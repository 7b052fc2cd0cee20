package dev.portolan.api;

import dev.portolan.api.admission.BuiltInAdmissionChecks;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.crd.CrdReconciler;
import dev.portolan.api.kube.KubernetesApi;
import dev.portolan.api.kube.discovery.ApiDiscoveryHandler;
import dev.portolan.api.kube.review.TokenHandler;
import dev.portolan.api.kube.verb.ResourceInterceptor;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.kube.watch.WatchHandler;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.model.resource.ResourceStore;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Builds the federation's request handling without a network, for tests and the fuzzer. */
public final class InProcessApi {
    private InProcessApi() {}

    /**
     * Creates the namespace {@code default} in the store, and returns a deterministic API whose
     * clock stands at {@code now}.
     */
    public static KubernetesApi over(
            ResourceStore store,
            Instant now,
            boolean collectsGarbage,
            TranslationAdmission.Factory translations) {
        InstantSource clock = InstantSource.fixed(now);
        KindCatalog kinds = new KindCatalog(KindRegistry.federation(), store);
        new SystemObjectInitializer(store, clock, new Random(7))
                .ensureNamespaces(List.of("default"));
        VerbDispatcher verbs =
                new VerbDispatcher(
                        store,
                        BuiltInAdmissionChecks.inOrder(kinds),
                        new DynamicAdmission(store, kinds),
                        translations,
                        collectsGarbage,
                        clock,
                        new Random(8));
        CrdReconciler crds = new CrdReconciler(kinds, store, verbs::deleteAll, clock);
        return new KubernetesApi(
                kinds,
                () -> {
                    crds.updateStatuses();
                    crds.finishDeletions();
                },
                store,
                new ApiDiscoveryHandler(kinds, "v1.34.3"),
                verbs,
                new WatchHandler(store, clock),
                new TokenHandler(store, new RequestAuthenticator(BearerTokens.NONE), clock),
                List.of(),
                ResourceInterceptor.NONE,
                Optional::empty);
    }
}
