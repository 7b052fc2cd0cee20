package dev.portolan.daemon.node;

import dev.portolan.api.admission.AutoscalerCheck;
import dev.portolan.api.admission.BuiltInAdmissionChecks;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.dns.names.GlobalNameValidator;
import dev.portolan.integrations.prometheus.QueryCheck;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.scheduler.loop.workload.WorkloadAdmissionCheck;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The admission checks of the control cluster that depend only on its state. */
public final class FederationAdmission {
    private FederationAdmission() {}

    /** Returns the checks in execution order. */
    public static List<AdmissionCheck> checks(
            KindLookup kinds, ResourceStore store, Supplier<FederationState> states) {
        List<AdmissionCheck> admissions = new ArrayList<>(BuiltInAdmissionChecks.inOrder(kinds));
        admissions.add(new DnsNameAdmission(new GlobalNameValidator(states)));
        admissions.add(new AutoscalerCheck());
        admissions.add(new QueryCheck());
        admissions.add(new WorkloadAdmission(new WorkloadAdmissionCheck(store)));
        return List.copyOf(admissions);
    }
}
