package dev.portolan.propagation.copies;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.controller.Listeners;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Logs the number of routine applies to each member, in place of a line for each. Thread-safe. */
public final class ApplySummary implements Reconciler<ClusterName> {
    /** The time that one line covers. */
    public static final Duration PERIOD = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ApplySummary.class);

    private final Listeners<ClusterName> applies;
    private final Multiset<ClusterName> counts = ConcurrentHashMultiset.create();

    /**
     * @param applies announces the member of each routine apply
     */
    public ApplySummary(Listeners<ClusterName> applies) {
        this.applies = applies;
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ClusterName> enqueue) {
        return List.of(
                applies.add(member -> {
                    if (counts.add(member, 1) == 0) {
                        enqueue.accept(member);
                    }
                }));
    }

    /** Each run writes a log line. */
    @Override
    public Iterator<ClusterName> auditedKeys(List<ClusterName> reconciled) {
        return Collections.emptyIterator();
    }

    @Override
    public ReconcileResult reconcile(ClusterName member) {
        LOG.info("event=applies-summary member={} objects={}", member, counts.setCount(member, 0));
        return ReconcileResult.DONE;
    }
}
