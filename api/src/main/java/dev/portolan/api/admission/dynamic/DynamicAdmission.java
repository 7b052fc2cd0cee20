package dev.portolan.api.admission.dynamic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.admission.match.AdmissionObserver;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.admission.policy.AdmissionPolicy;
import dev.portolan.api.admission.policy.PolicyBinding;
import dev.portolan.api.admission.policy.PolicyEnforcement;
import dev.portolan.api.admission.webhook.Webhook;
import dev.portolan.api.admission.webhook.WebhookDispatcher;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The stored admission policies and webhooks, applied to a client's request.
 *
 * <p>They never apply to their own kinds, so that an administrator can always remove one. Nor do
 * they apply to the garbage collector; Portolan's other loops write to the store directly.
 * Thread-safe; calls may block.
 */
public final class DynamicAdmission {
    private final AdmissionContext context;
    private final AdmissionObserver observer;
    private final AdmissionPlugin plugin;
    private final WebhookDispatcher webhooks;
    private final CompiledObjects<AdmissionPolicy> policies;
    private final CompiledObjects<PolicyBinding> bindings;
    private final CompiledObjects<List<Webhook>> mutating;
    private final CompiledObjects<List<Webhook>> validating;

    /** Creates an admission without metrics and plugin. */
    public DynamicAdmission(ResourceStore store, KindLookup kinds) {
        this(store, kinds, AdmissionObserver.NONE, AdmissionPlugin.NONE);
    }

    /** Creates the admission for a store. {@code kinds} resolves the kinds of parameters. */
    public DynamicAdmission(
            ResourceStore store,
            KindLookup kinds,
            AdmissionObserver observer,
            AdmissionPlugin plugin) {
        this.plugin = plugin;
        this.context = new AdmissionContext(store, kinds, RbacAuthorizer.backedBy(store));
        this.observer = observer;
        this.webhooks = new WebhookDispatcher(context, observer);
        this.policies =
                new CompiledObjects<>(
                        store, ResourceType.ADMISSION_POLICIES, AdmissionPolicy::compile);
        this.bindings =
                new CompiledObjects<>(
                        store, ResourceType.ADMISSION_POLICY_BINDINGS, PolicyBinding::read);
        this.mutating =
                new CompiledObjects<>(store, ResourceType.MUTATING_WEBHOOKS, Webhook::callable);
        this.validating =
                new CompiledObjects<>(store, ResourceType.VALIDATING_WEBHOOKS, Webhook::callable);
    }

    /**
     * Calls the mutating webhooks, and then the plugin.
     *
     * @param restoreDefaults checks a patched object, and returns its served form
     * @return the changed object, or empty if none changed it
     * @throws ApiException if the request is denied
     */
    public Optional<JsonNode> mutate(
            AdmissionRequest request, UnaryOperator<ObjectNode> restoreDefaults) {
        if (isExempt(request)) {
            return Optional.empty();
        }
        List<List<Webhook>> configured = mutating.current();
        Optional<JsonNode> patched =
                configured.isEmpty()
                        ? Optional.empty()
                        : webhooks.mutate(flatten(configured), request, restoreDefaults);
        return plugin.admit(patched.map(request::withObject).orElse(request))
                .<JsonNode>map(restoreDefaults)
                .or(() -> patched);
    }

    /**
     * Enforces the policies, and then calls the validating webhooks. A policy or a webhook
     * configuration is itself checked instead.
     *
     * @throws ApiException if the request is denied
     */
    public void validate(AdmissionRequest request) {
        if (isConfiguration(request)) {
            ParamAccessCheck.require(request, context);
        }
        if (isExempt(request)) {
            return;
        }
        List<PolicyBinding> bound = bindings.current();
        if (!bound.isEmpty()) {
            new PolicyEnforcement(request, context, observer).enforce(policies.current(), bound);
        }
        List<List<Webhook>> configured = validating.current();
        if (!configured.isEmpty()) {
            webhooks.validate(flatten(configured), request);
        }
    }

    public AdmissionPlugin plugin() {
        return plugin;
    }

    public KindLookup kinds() {
        return context.kinds();
    }

    /** Returns true if any policy binding or validating webhook is configured. */
    public boolean validatesAnything() {
        return !bindings.current().isEmpty() || !validating.current().isEmpty();
    }

    /** An owner reference must not get an object deleted that a policy protects. */
    private boolean isExempt(AdmissionRequest request) {
        return isConfiguration(request)
                || ((request.caller().equals(UserIdentity.TRANSLATOR)
                                || request.caller().equals(UserIdentity.GARBAGE_COLLECTOR))
                        && (request.operation() != AdmissionRequest.Operation.DELETE
                                || isBeingDeleted(request.key())));
    }

    /**
     * Returns true if the deletion of an object's namespace, or of a cluster-scoped one, was
     * admitted.
     */
    private boolean isBeingDeleted(ResourceKey key) {
        return context.find(
                        key.namespace().isNone()
                                ? key
                                : ResourceKey.of(ResourceType.NAMESPACES, key.namespace().name()))
                .map(found -> ObjectFields.isTerminating(found.content()))
                .orElse(true);
    }

    private static boolean isConfiguration(AdmissionRequest request) {
        return request.kind().group().equals(ResourceType.ADMISSION_GROUP);
    }

    private static List<Webhook> flatten(List<List<Webhook>> configurations) {
        return configurations.stream().flatMap(List::stream).toList();
    }
}
