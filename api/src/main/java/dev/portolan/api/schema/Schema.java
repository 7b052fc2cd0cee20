package dev.portolan.api.schema;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A Kubernetes structural schema: the type of a value, and the merge strategy of its lists and
 * maps. Immutable; may be recursive through {@link Ref}.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/using-api/server-side-apply/#merge-strategy">Merge
 *     strategy</a>
 */
public sealed interface Schema {
    /** Returns this schema, or its target if it is a reference. Never returns a {@link Ref}. */
    default Schema resolved() {
        return this;
    }

    /** Returns true if server-side apply owns and replaces the value as a whole. */
    boolean isAtomic();

    /** The inclusive bounds of a string's length, or of the number of a list's items. */
    record Size(int minimum, int maximum) {
        public static final Size ANY = new Size(0, Integer.MAX_VALUE);
    }

    /**
     * The schema of a string, number or boolean.
     *
     * @param format the OpenAPI format, such as {@code date-time}, {@code int64} or {@code byte};
     *     may be empty
     * @param enumValues the permitted values; empty to permit any
     * @param length the number of a string's code points
     */
    record Scalar(
            Type type,
            String format,
            List<String> enumValues,
            Optional<Pattern> pattern,
            Optional<BigDecimal> minimum,
            Optional<BigDecimal> maximum,
            Size length)
            implements Schema {
        public enum Type {
            STRING,
            INTEGER,
            NUMBER,
            BOOLEAN,
            INT_OR_STRING,
            QUANTITY
        }

        public Scalar {
            enumValues = List.copyOf(enumValues);
        }

        /** Returns a scalar schema that constrains only the type. */
        public static Scalar of(Type type) {
            return new Scalar(
                    type,
                    "",
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Size.ANY);
        }

        @Override
        public boolean isAtomic() {
            return true;
        }
    }

    /**
     * The schema of a JSON object.
     *
     * @param fields the declared fields, in declaration order
     * @param additionalProperties the schema of undeclared fields; if empty, they count as unknown
     *     fields
     */
    record ObjectSchema(
            SequencedMap<String, SchemaField> fields,
            SequencedSet<String> required,
            Optional<Schema> additionalProperties,
            boolean isAtomic)
            implements Schema {
        public ObjectSchema {
            fields = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(fields));
            required = Collections.unmodifiableSequencedSet(new LinkedHashSet<>(required));
        }

        /** Returns the schema of a map with arbitrary keys. */
        public static ObjectSchema map(Schema values, boolean atomic) {
            return new ObjectSchema(
                    new LinkedHashMap<>(), new LinkedHashSet<>(), Optional.of(values), atomic);
        }

        /** Returns the schema of a declared or additional field, or empty for an unknown field. */
        public Optional<Schema> field(String name) {
            SchemaField field = fields.get(name);
            return field == null ? additionalProperties : Optional.of(field.schema());
        }
    }

    /**
     * The schema of a JSON array.
     *
     * @param keys the fields that identify an item, for {@link ListType#MAP} only
     */
    record ArraySchema(Schema items, ListType listType, List<String> keys, Size size)
            implements Schema {
        /** The values of {@code x-kubernetes-list-type}. */
        public enum ListType {
            /** The list is replaced as a whole. */
            ATOMIC,
            /** The items are unique scalars. */
            SET,
            /** The items are objects, identified by their key fields. */
            MAP
        }

        public ArraySchema {
            keys = List.copyOf(keys);
            if ((listType == ListType.MAP) == keys.isEmpty()) {
                throw new IllegalArgumentException(
                        "list type " + listType + " is inconsistent with the map keys " + keys);
            }
        }

        /** Creates the schema of a list of any size. */
        public ArraySchema(Schema items, ListType listType, List<String> keys) {
            this(items, listType, keys, Size.ANY);
        }

        @Override
        public boolean isAtomic() {
            return listType == ListType.ATOMIC;
        }
    }

    /**
     * A schema that accepts any JSON value.
     *
     * @param isAtomic true if the value is owned as a whole; otherwise its objects are granular and
     *     its lists are atomic
     */
    record Any(boolean isAtomic, boolean listsAreSets) implements Schema {
        /**
         * Creates the schema of a value whose lists are atomic, as all untyped lists in Kubernetes
         * are.
         */
        public Any(boolean isAtomic) {
            this(isAtomic, false);
        }
    }

    /** A lazily resolved reference ({@code $ref}) to a named definition. */
    final class Ref implements Schema {
        private final String name;
        private final Supplier<Schema> target;
        private final Optional<Boolean> atomicOverride;
        private volatile @Nullable Schema resolved;

        /**
         * @param target supplies the definition on first use
         * @param atomicOverride if present, overrides whether the definition is atomic
         */
        public Ref(String name, Supplier<Schema> target, Optional<Boolean> atomicOverride) {
            this.name = name;
            this.target = target;
            this.atomicOverride = atomicOverride;
        }

        public String name() {
            return name;
        }

        /** Returns the atomicity that this reference sets in place of its definition's, if any. */
        public Optional<Boolean> atomicOverride() {
            return atomicOverride;
        }

        @Override
        public Schema resolved() {
            Schema result = resolved;
            if (result == null) {
                result =
                        atomicOverride
                                .map(override -> withAtomicity(target.get().resolved(), override))
                                .orElseGet(() -> target.get().resolved());
                resolved = result;
            }
            return result;
        }

        private static Schema withAtomicity(Schema schema, boolean atomic) {
            return switch (schema) {
                case ObjectSchema original ->
                        new ObjectSchema(
                                original.fields(),
                                original.required(),
                                original.additionalProperties(),
                                atomic);
                case ArraySchema original ->
                        atomic
                                ? new ArraySchema(
                                        original.items(),
                                        ArraySchema.ListType.ATOMIC,
                                        List.of(),
                                        original.size())
                                : original;
                case Any ignored -> new Any(atomic);
                case Scalar scalar -> scalar;
                case Ref ref -> withAtomicity(ref.resolved(), atomic);
            };
        }

        @Override
        public boolean isAtomic() {
            return resolved().isAtomic();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Ref ref
                    && name.equals(ref.name)
                    && atomicOverride.equals(ref.atomicOverride);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return "Ref[" + name + "]";
        }
    }
}
