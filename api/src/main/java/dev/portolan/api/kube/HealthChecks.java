package dev.portolan.api.kube;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The health endpoints {@code /livez}, {@code /healthz} and {@code /readyz}, with Kubernetes'
 * parameters {@code verbose} and {@code exclude}, and a path for each check. A node is live if it
 * answers and its controllers run, and ready if a linearizable read succeeds.
 */
final class HealthChecks {
    private static final String PING = "ping";
    private static final String CONTROLLERS = "controllers";

    /** Kubernetes' name for the check of the store, whichever backend that has. */
    private static final String QUORUM = "etcd";

    private static final Map<String, List<String>> CHECKS =
            Map.of(
                    "/livez", List.of(PING, CONTROLLERS),
                    "/healthz", List.of(PING, CONTROLLERS),
                    "/readyz", List.of(PING, QUORUM));
    private static final ResourceKey PROBE_KEY = ResourceKey.of(ResourceType.NAMESPACES, "default");

    /** Anonymous callers share a result for this time, so that they cannot load the leader. */
    private static final Duration SHARED_RESULT_LIFETIME = Duration.ofMillis(500);

    private final LoadingCache<String, Optional<String>> sharedResults =
            CacheBuilder.newBuilder()
                    .expireAfterWrite(SHARED_RESULT_LIFETIME)
                    .build(CacheLoader.from(this::quorumFailure));
    private final ResourceStore store;
    private final Supplier<Optional<String>> controllerFailure;

    HealthChecks(ResourceStore store, Supplier<Optional<String>> controllerFailure) {
        this.controllerFailure = controllerFailure;
        this.store = store;
    }

    /** Runs the checks that a path names, or returns empty if it is not a health endpoint. */
    Optional<ApiResponse> handle(ApiRequest request) {
        String path = request.path();
        int slash = path.indexOf('/', 1);
        String endpoint = slash < 0 ? path : path.substring(0, slash);
        List<String> checks = CHECKS.get(endpoint);
        if (checks == null) {
            return Optional.empty();
        }
        if (slash >= 0 && !checks.contains(path.substring(slash + 1))) {
            throw ApiErrors.pathNotFound();
        }
        return Optional.of(
                run(endpoint, slash < 0 ? checks : List.of(path.substring(slash + 1)), request));
    }

    private ApiResponse run(String endpoint, List<String> checks, ApiRequest request) {
        List<String> excluded = request.query().getOrDefault("exclude", List.of());
        StringBuilder report = new StringBuilder();
        boolean passed = true;
        for (String check : checks) {
            Optional<String> failure =
                    excluded.contains(check)
                            ? Optional.empty()
                            : failureOf(check, request.caller());
            passed &= failure.isEmpty();
            String success = "[+]" + check + (excluded.contains(check) ? " excluded: ok" : " ok");
            report.append(
                            failure.map(reason -> "[-]" + check + " failed: " + reason)
                                    .orElse(success))
                    .append('\n');
        }
        report.append(endpoint.substring(1)).append(passed ? " check passed\n" : " check failed\n");
        return ApiResponse.text(
                passed ? 200 : 500,
                passed && !request.query().containsKey("verbose") ? "ok" : report.toString());
    }

    private Optional<String> failureOf(String check, UserIdentity caller) {
        return switch (check) {
            case QUORUM ->
                    caller.equals(UserIdentity.ANONYMOUS)
                            ? sharedResults.getUnchecked(check)
                            : quorumFailure();
            case CONTROLLERS -> controllerFailure.get();
            default -> Optional.empty();
        };
    }

    private Optional<String> quorumFailure() {
        try {
            store.get(PROBE_KEY, ReadConsistency.LINEARIZABLE);
            return Optional.empty();
        } catch (StoreException e) {
            return Optional.of(
                    Objects.requireNonNullElse(e.getMessage(), "the store is unavailable"));
        }
    }
}
