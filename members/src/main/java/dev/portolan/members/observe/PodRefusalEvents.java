package dev.portolan.members.observe;

import dev.portolan.members.apply.DesiredObject;
import dev.portolan.members.apply.DesiredState;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Set;

/**
 * Records one event on a workload in the control cluster, and one log line, when a member starts to
 * refuse its pods, for example because of a ResourceQuota. Used by one thread.
 */
public final class PodRefusalEvents {
    private static final Logger LOG = LoggerFactory.getLogger(PodRefusalEvents.class);

    private final EventSink events;
    private Set<ResourceKey> reported = Set.of();

    public PodRefusalEvents(EventSink events) {
        this.events = events;
    }

    /** Reports the refusals that are new since the previous call. */
    public void record(MemberView view, DesiredState desiredState) {
        Set<ResourceKey> refused = new HashSet<>();
        view.workloads()
                .forEach((key, report) -> {
                    DesiredObject desired = desiredState.byKey().get(key);
                    if (desired == null || report.refused().isEmpty()) {
                        return;
                    }
                    refused.add(key);
                    if (!reported.contains(key)) {
                        String message = report.refused().get().message();
                        LOG.warn(
                                "event=pods-refused member={} object=\"{}\" message=\"{}\"",
                                view.member(),
                                key,
                                message);
                        events.record(
                                desired.template(),
                                EventSink.Severity.Warning,
                                "PodsRefused",
                                view.member() + " refuses its pods: " + message);
                    }
                });
        reported = refused;
    }
}
