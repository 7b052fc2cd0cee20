package dev.portolan.model.cluster;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * A mark on a cluster that keeps work away unless it is tolerated, as Kubernetes has it on nodes.
 */
public record Taint(String key, String value, Effect effect) {
    /** The taint of a cluster that has stopped answering; set and removed by the system. */
    public static final String UNREACHABLE = "portolan.dev/unreachable";

    /** The taint of a cluster that all work is to leave; set and removed by who drains it. */
    public static final String DRAINED = "portolan.dev/drained";

    public enum Effect {
        /** New work stays away. */
        NoSchedule,
        /** Work that is there leaves as well, once its toleration has run out. */
        NoExecute
    }

    public Taint {
        if (key == null || key.isEmpty()) {
            throw new IllegalArgumentException("a taint needs a key");
        }
        value = orEmpty(value);
        if (effect == null) {
            throw new IllegalArgumentException(
                    "taint " + key + " needs an effect: NoSchedule or NoExecute");
        }
    }

    /** Returns the effect of that name; empty for any other, such as {@code PreferNoSchedule}. */
    public static Optional<Effect> effectNamed(String name) {
        return Stream.of(Effect.values()).filter(effect -> effect.name().equals(name)).findFirst();
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
