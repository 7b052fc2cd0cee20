package dev.portolan.propagation.copies;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.imports.ExportConditions;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes the conditions of one ServiceExport inside a member.
 *
 * @param connections returns a member's connection, or throws a {@link MemberException}
 */
public record ExportReporter(
        LeaderContext leader, Function<ClusterName, MemberConnection> connections)
        implements Reconciler<CopyKey> {
    @Override
    public List<Subscription> subscribe(Consumer<CopyKey> enqueue) {
        BiConsumer<MemberView, Stream<ResourceKey>> enqueueExports =
                (view, keys) ->
                        keys.filter(key ->
                                        key.type().equals(ResourceType.SERVICE_EXPORTS)
                                                && view.localObjects().containsKey(key))
                                .forEach(key -> enqueue.accept(new CopyKey(view.member(), key)));
        return List.of(
                leader.feed()
                        .subscribe(change -> {
                            if (!change.services().isEmpty() || change.isFirst()) {
                                leader.views()
                                        .all()
                                        .values()
                                        .forEach(view ->
                                                enqueueExports.accept(
                                                        view,
                                                        change.isFirst()
                                                                ? view
                                                                        .localObjects()
                                                                        .keySet()
                                                                        .stream()
                                                                : change.services().stream()
                                                                        .map(
                                                                                ExportReporter
                                                                                        ::keyOf)));
                            }
                        }),
                leader.views()
                        .subscribe(change ->
                                enqueueExports.accept(
                                        change.after(),
                                        change.changes(MemberView::isReady)
                                                ? change.after().localObjects().keySet().stream()
                                                : Stream.concat(
                                                        change
                                                                .changedKeys(
                                                                        MemberView::localObjects)
                                                                .stream(),
                                                        change
                                                                .changedKeys(MemberView::services)
                                                                .stream()
                                                                .map(ExportReporter::keyOf)))));
    }

    private static ResourceKey keyOf(ServiceRef service) {
        return service.key(ResourceType.SERVICE_EXPORTS);
    }

    @Override
    public ReconcileResult reconcile(CopyKey key) {
        MemberView view = leader.views().view(key.member());
        Document export = view.localObjects().get(key.object());
        if (export == null || !view.isReady()) {
            return ReconcileResult.DONE;
        }
        var service = new ServiceRef(key.object().namespace(), key.object().name());
        var source =
                new ExportConditions.ExportSource(
                        Optional.of(key.member()),
                        Optional.ofNullable(view.services().get(service))
                                .map(local -> ExportConditions.ServiceState.of(local.spec()))
                                .orElse(ExportConditions.ServiceState.MISSING));
        leader.feed()
                .current()
                .flatMap(snapshot ->
                        ExportConditions.next(
                                export,
                                source,
                                snapshot.services().exported().find(service),
                                leader.clock().instant()))
                .ifPresent(changed ->
                        connections.apply(key.member()).applyStatus(key.object(), changed));
        return ReconcileResult.DONE;
    }
}
