package dev.portolan.propagation.copies;

import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.resource.Document;
import dev.portolan.propagation.apply.ApplyStateMachine;
import dev.portolan.propagation.apply.ControlFinding;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.CopyState;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.observe.LeaderContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Records the events of propagation. Each is repeated only if its message changes. */
record CopyEvents(LeaderContext leader) {
    private static final Logger LOG = LoggerFactory.getLogger(CopyEvents.class);

    void onWritten(CopyKey copy, ApplyStateMachine.Result result) {
        if (result instanceof ApplyStateMachine.Deleted(RemovalCause cause)
                && (DesiredObject.isWorkload(copy.object().type())
                        || copy.object().type().holdsData())) {
            leader.recordOnCopy(
                    copy,
                    EventSink.Severity.Normal,
                    "CopyDeleted",
                    "deleted the copy in %s, because %s".formatted(copy.member(), cause.message()));
        }
        if (result
                        instanceof
                        ApplyStateMachine.Patched(CopyPlan.Apply patch, Optional<Document> live)
                && patch.verb() == CopyPlan.Verb.RELEASE
                && live.isPresent()) {
            leader.recordOnCopy(
                    copy,
                    EventSink.Severity.Normal,
                    "Released",
                    "the copy in %s stays, and is no longer managed: %s"
                            .formatted(copy.member(), patch.reason()));
        }
    }

    void onReplacing(CopyKey copy) {
        String why =
                "its template was deleted and created again, and the member refuses the update";
        LOG.info(
                "event=replacing member={} object=\"{}\" why=\"{}\"",
                copy.member(),
                copy.object(),
                why);
        leader.recordOnCopy(
                copy,
                EventSink.Severity.Normal,
                "Replacing",
                "the copy in %s is replaced: %s".formatted(copy.member(), why));
    }

    void onChanged(CopyKey copy, CopyState before, CopyState after) {
        ifNew(
                before,
                after,
                state ->
                        state.failure()
                                .map(failure ->
                                        Map.entry(failure.contentDigest(), failure.message())),
                failure -> leader.warn(copy, "NotApplied", failure.getValue()));
        ifNew(
                before,
                after,
                state ->
                        state.waiting()
                                .filter(wait -> wait.kind() == CopyProblem.Reason.OverrideFailed)
                                .map(CopyPlan.Wait::reason),
                reason -> leader.warn(copy, OverrideFailure.REASON, reason));
        ifNew(before, after, CopyState::finding, finding -> recordFinding(copy, finding));
        ifNew(
                before,
                after,
                CopyState::autoscaler,
                name ->
                        leader.recordOnCopy(
                                copy,
                                EventSink.Severity.Normal,
                                "ScaledByMember",
                                "HorizontalPodAutoscaler %s in %s owns spec.replicas there; its replicas count against the member's capacity"
                                        .formatted(name, copy.member())));
    }

    private static <T> void ifNew(
            CopyState before,
            CopyState after,
            Function<CopyState, Optional<T>> part,
            Consumer<T> action) {
        part.apply(after)
                .filter(value -> !part.apply(before).equals(Optional.of(value)))
                .ifPresent(action);
    }

    private void recordFinding(CopyKey copy, ControlFinding finding) {
        boolean isDrift = finding.kind() == ControlFinding.Kind.Drifted;
        String message =
                isDrift
                        ? "was changed in " + copy.member() + " at " + finding.message()
                        : "the copy in " + copy.member() + " " + finding.message();
        LOG.info(
                "event=write-held member={} object=\"{}\" why=\"{}\"",
                copy.member(),
                copy.object(),
                message);
        leader.recordOnCopy(
                copy,
                isDrift || finding.isStray()
                        ? EventSink.Severity.Warning
                        : EventSink.Severity.Normal,
                finding.kind().name(),
                message);
    }
}
