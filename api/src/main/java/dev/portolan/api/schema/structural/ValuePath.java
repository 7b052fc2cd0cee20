package dev.portolan.api.schema.structural;

import org.jspecify.annotations.Nullable;

/** The path of a value. Its text is built only for an error, because names can be long. */
public record ValuePath(@Nullable ValuePath parent, Object step, boolean bracketed) {
    public static final ValuePath ROOT = new ValuePath(null, "", false);

    public ValuePath field(String name) {
        return new ValuePath(this, name, false);
    }

    public ValuePath key(String key) {
        return new ValuePath(this, key, true);
    }

    public ValuePath index(int index) {
        return new ValuePath(this, index, true);
    }

    /** Returns the path with its map keys as fields, as Kubernetes names an unknown field. */
    public ValuePath withoutKeys() {
        return parent == null
                ? this
                : new ValuePath(parent.withoutKeys(), step, step instanceof Integer);
    }

    boolean isRoot() {
        return parent == null;
    }

    @Override
    public String toString() {
        return appendTo(new StringBuilder()).toString();
    }

    private StringBuilder appendTo(StringBuilder text) {
        if (parent == null) {
            return text;
        }
        parent.appendTo(text);
        return bracketed
                ? text.append('[').append(step).append(']')
                : text.append(text.isEmpty() ? "" : ".").append(step);
    }
}
