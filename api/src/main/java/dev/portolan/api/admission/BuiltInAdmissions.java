package dev.portolan.api.admission;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;

import java.util.List;

/**
 * The admission checks that the control cluster runs on every create and update.
 */
public final class BuiltInAdmissions {
    private BuiltInAdmissions() {}

    /**
 * Returns the checks in execution order, for a server that serves {@code kinds}.
 */
    public static List<Admission> inOrder(KindRegistry kinds) {
        return List.of(
                new ReadsAsRecord(),
                new ObjectCountLimit(),
                new QuotaGrowth(),
                new DistinctVolumeLeases(),
                new PolicyReach((apiVersion, kind) ->
                        kinds.byKind(apiVersion, kind).map(ServedKind::type)));
    }
}
