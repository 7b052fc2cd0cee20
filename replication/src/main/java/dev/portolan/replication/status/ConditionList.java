package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The conditions of an application while one reconciliation updates them. Not thread-safe. */
final class ConditionList {
    private final Instant now;
    private List<Condition> conditions;

    ConditionList(List<Condition> before, Instant now) {
        this.conditions = before;
        this.now = now;
    }

    void set(Condition condition) {
        conditions = condition.mergeInto(conditions);
    }

    void set(String type, boolean isTrue, String reason, String message) {
        set(Condition.of(type, isTrue, reason, message, now));
    }

    void remove(String type) {
        conditions = conditions.stream().filter(other -> !other.type().equals(type)).toList();
    }

    /** Sets a condition to False while there is a problem, and removes it otherwise. */
    void setProblem(String type, String reason, Optional<String> problem) {
        problem.ifPresentOrElse(message -> set(type, false, reason, message), () -> remove(type));
    }

    List<Condition> toList() {
        return conditions;
    }
}
