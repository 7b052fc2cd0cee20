package dev.portolan.api.admission;

import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;

import java.util.List;

/** The admission checks that the control cluster runs on every create and update. */
public final class BuiltInAdmissionChecks {
    private BuiltInAdmissionChecks() {}

    /** Returns the checks in execution order, for a server that serves {@code kinds}. */
    public static List<AdmissionCheck> inOrder(KindLookup kinds) {
        return List.of(
                new ModelDecodingCheck(),
                new ObjectCountLimit(),
                new CrdMemoryLimit(),
                new QuotaGrowthCheck(),
                new VolumeLeaseConflictCheck(),
                new RecoveryCheck(),
                new ProtectedWorkloadCheck(),
                new RolloutCheck(),
                new PropagationAnnotationCheck(),
                new RemovalWarnings(kinds),
                new PolicyTargetWarnings((apiVersion, kind) ->
                        kinds.byKind(apiVersion, kind).map(ServedKind::type)));
    }
}
