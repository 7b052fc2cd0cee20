package dev.portolan.telemetry;

import dev.portolan.api.admission.match.AdmissionObserver;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.time.Duration;
import java.util.Locale;

/** The metrics of admission policies and webhooks. Only administrators choose the label values. */
public final class AdmissionMetrics implements AdmissionObserver {
    private final MeterRegistry registry;

    public AdmissionMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void policyEvaluated(String policy, AdmissionObserver.Outcome outcome) {
        Counter.builder("portolan.api.admission.policy.evaluations")
                .description("Evaluations of an admission policy's bindings, by outcome.")
                .tags("policy", policy, "outcome", label(outcome))
                .register(registry)
                .increment();
    }

    @Override
    public void webhookCalled(String webhook, AdmissionObserver.Outcome outcome, Duration elapsed) {
        LatencyTimers.builder(
                        "portolan.api.admission.webhook",
                        "Duration of calls to an admission webhook, by outcome.")
                .tags("webhook", webhook, "outcome", label(outcome))
                .register(registry)
                .record(elapsed);
    }

    private static String label(AdmissionObserver.Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }
}
