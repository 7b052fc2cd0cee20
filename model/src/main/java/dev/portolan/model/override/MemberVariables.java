package dev.portolan.model.override;

import dev.portolan.interpreters.cel.ValueType;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ImmutableCopy;

import java.util.Map;
import java.util.TreeMap;

/** The properties of a member that a {@link ValueExpression} can read as {@code cluster}. */
public record MemberVariables(
        ClusterName name, Map<String, String> labels, String region, String provider) {
    static final ValueType TYPE =
            new ValueType.ObjectOf(
                    Map.of(
                            "name", ValueType.Scalar.STRING,
                            "labels", new ValueType.MapOf(ValueType.Scalar.STRING),
                            "region", ValueType.Scalar.STRING,
                            "provider", ValueType.Scalar.STRING));

    public MemberVariables {
        labels = ImmutableCopy.of(labels);
    }

    public static MemberVariables of(MemberCluster member) {
        return new MemberVariables(
                member.name(), member.labels(), member.spec().region(), member.spec().provider());
    }

    /** Sorts the labels, so that a macro over them gives the same result in every process. */
    Map<String, Object> toCel() {
        return Map.of(
                "name",
                name.value(),
                "labels",
                new TreeMap<>(labels),
                "region",
                region,
                "provider",
                provider);
    }
}
