package dev.portolan.members.observe;

import dev.portolan.members.apply.Intent;
import dev.portolan.members.apply.Intents;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Set;

/**
 * Records one event on a template, and one log line, when a member starts to refuse its pods. Used
 * by one thread.
 */
public final class RefusalEvents {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalEvents.class);

    private final EventSink events;
    private Set<ResourceKey> announced = Set.of();

    public RefusalEvents(EventSink events) {
        this.events = events;
    }

    /**
 * Reports the refusals that are new since the previous call.
 */
    public void record(MemberView view, Intents intents) {
        Set<ResourceKey> refused = new HashSet<>();
        view.workloads()
                .forEach((key, report) -> {
                    Intent intent = intents.byKey().get(key);
                    if (intent == null || report.refused().isEmpty()) {
                        return;
                    }
                    refused.add(key);
                    if (!announced.contains(key)) {
                        String message = report.refused().get().message();
                        LOG.warn(
                                "event=pods-refused member={} object=\"{}\" message=\"{}\"",
                                view.member(),
                                key,
                                message);
                        events.record(
                                intent.template(),
                                EventSink.Severity.Warning,
                                "PodsRefused",
                                view.member() + " refuses its pods: " + message);
                    }
                });
        announced = refused;
    }
}
