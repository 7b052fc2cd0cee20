package dev.portolan.interpreters.cel;

import com.google.common.collect.ImmutableBiMap;
import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;

import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypeProvider;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The translation between {@link ValueType} and the types of cel-java's checker. */
@SuppressWarnings("Immutable") // One instance serves one compilation, on one thread.
final class DeclaredTypes implements CelTypeProvider {
    private static final int MAX_RESULT_DEPTH = 16;
    private static final ImmutableBiMap<ValueType.Scalar, CelType> SCALARS =
            ImmutableBiMap.of(
                    ValueType.Scalar.DYN, SimpleType.DYN,
                    ValueType.Scalar.BOOL, SimpleType.BOOL,
                    ValueType.Scalar.INT, SimpleType.INT,
                    ValueType.Scalar.DOUBLE, SimpleType.DOUBLE,
                    ValueType.Scalar.STRING, SimpleType.STRING,
                    ValueType.Scalar.BYTES, SimpleType.BYTES,
                    ValueType.Scalar.TIMESTAMP, SimpleType.TIMESTAMP,
                    ValueType.Scalar.DURATION, SimpleType.DURATION);

    /** Keyed by identity, so that a large schema is never hashed. */
    private final IdentityHashMap<ValueType, CelType> objects = new IdentityHashMap<>();

    private final Map<String, CelType> byName = new HashMap<>();

    /** Translates a type. The fields of an object are translated when an expression names them. */
    CelType declare(ValueType type) {
        return switch (type) {
            case ValueType.Scalar scalar -> Objects.requireNonNull(SCALARS.get(scalar));
            case ValueType.ListOf list -> ListType.create(declare(list.elements()));
            case ValueType.MapOf map -> MapType.create(SimpleType.STRING, declare(map.values()));
            case ValueType.OptionalOf optional -> OptionalType.create(declare(optional.value()));
            case ValueType.Opaque opaque -> OpaqueType.create(opaque.name());
            case ValueType.ObjectOf object ->
                    objects.computeIfAbsent(object, _ -> declareObject(object));
        };
    }

    private CelType declareObject(ValueType.ObjectOf object) {
        String name = "@object" + byName.size();
        ImmutableSet<String> names =
                object.fields().keySet().stream()
                        .flatMap(field ->
                                Stream.of(field, "__" + field + "__", JsonValues.escape(field)))
                        .collect(ImmutableSet.toImmutableSet());
        StructType.FieldResolver fields =
                field ->
                        Optional.ofNullable(object.fields().get(JsonValues.jsonName(object, field)))
                                .map(this::declare);
        CelType struct = StructType.create(name, names, fields);
        byName.put(name, struct);
        return struct;
    }

    /** Returns the nearest {@link ValueType} to a checked type. */
    static ValueType nearest(CelType type) {
        return nearest(type, MAX_RESULT_DEPTH);
    }

    private static ValueType nearest(CelType type, int depth) {
        if (depth == 0) {
            return ValueType.DYN;
        }
        return switch (type) {
            case ListType list -> new ValueType.ListOf(nearest(list.elemType(), depth - 1), true);
            case OptionalType optional ->
                    new ValueType.OptionalOf(nearest(optional.parameters().getFirst(), depth - 1));
            case MapType map when map.keyType().equals(SimpleType.STRING) ->
                    new ValueType.MapOf(nearest(map.valueType(), depth - 1));
            default -> Objects.requireNonNullElse(SCALARS.inverse().get(type), ValueType.DYN);
        };
    }

    @Override
    public ImmutableCollection<CelType> types() {
        return ImmutableList.copyOf(byName.values());
    }

    @Override
    public Optional<CelType> findType(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
