package dev.portolan.daemon.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.control.NodeCertificates;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;
import dev.portolan.telemetry.CertificateMetrics;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps this node's report in {@link NodeCertificates} current. The leader also drops those of
 * nodes that have left. It polls, because files have no watch.
 */
record CertificateReporter(
        ControlNode control,
        CertificateAuthority authority,
        ReloadLoop pki,
        Supplier<Map<String, Instant>> expiries)
        implements Reconciler<ResourceKey> {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    static Controller<ResourceKey> of(
            ControlNode control,
            CertificateAuthority authority,
            ReloadLoop pki,
            PortolanConfig config) {
        Supplier<Map<String, Instant>> expiries =
                Suppliers.memoizeWithExpiration(
                        () -> CertificateMetrics.expiries(config), Duration.ofSeconds(20));
        return Controller.of(
                        "node-certificates",
                        Controller.Concurrency.PER_KEY,
                        _ -> new CertificateReporter(control, authority, pki, expiries))
                .withMaxBackoff(INTERVAL);
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        enqueue.accept(NodeCertificates.KEY);
        return List.of();
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        String self = control.options().nodeId().value();
        List<String> nodes = control.cluster().knownNodeNames();
        if (!nodes.contains(self)
                || control.state()
                        .get(ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()))
                        .isEmpty()) {
            return ReconcileResult.after(INTERVAL);
        }
        Optional<StoredObject> stored = control.state().get(key);
        Document before =
                stored.map(StoredObject::content)
                        .orElseGet(() ->
                                SystemObjects.create(
                                        "v1",
                                        "ConfigMap",
                                        key,
                                        control.options().clock().instant()));
        var report =
                new NodeCertificates.Report(
                        authority.certificatePem(), expiries.get(), pki.failure());
        Document after =
                before.edit(root -> {
                    ObjectNode data =
                            root.withObject("/data").put(self, Json.tree(report).toString());
                    if (control.leadership().leaderTerm().isPresent()) {
                        data.retain(nodes);
                    }
                });
        if (!after.equals(before)) {
            // After a conflict with another node, the next run tries again.
            var _ = control.store().write(Write.createOrUpdate(key, after, stored));
        }
        return ReconcileResult.after(INTERVAL);
    }
}
