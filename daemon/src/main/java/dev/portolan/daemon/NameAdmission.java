package dev.portolan.daemon;

import dev.portolan.api.admission.Admission;
import dev.portolan.api.admission.BuiltInAdmissions;
import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.control.placement.WorkloadReview;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.names.NameRefusal;
import dev.portolan.dns.names.NameReview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;

import java.util.ArrayList;
import java.util.List;

/**
 * An admission check that rejects a GlobalName or DNSEndpoint unless the DNS servers would serve all its records.
 */
record NameAdmission(NameReview names) implements Admission {
    /**
 * Returns all admission checks of a control node, in execution order.
 */
    static List<Admission> afterBuiltIns(KindRegistry kinds, ResourceStore store) {
        List<Admission> all = new ArrayList<>(BuiltInAdmissions.inOrder(kinds));
        all.add(new NameAdmission(new NameReview(store)));
        all.add(new WorkloadAdmission(new WorkloadReview(store)));
        return List.copyOf(all);
    }

    @Override
    public Admission.Review review(Admission.Input input) {
        Document object = input.object();
        // Skip an unchanged spec: an object that no longer owns its DNS names must still be able to
        // drop a finalizer or change a label.
        if (!GlobalNamesBuilder.CLAIM_TYPES.contains(input.kind().type())
                || input.old()
                        .filter(old -> old.at("spec").equals(object.at("spec")))
                        .isPresent()) {
            return Admission.Review.CLEAN;
        }
        var key = new ResourceKey(input.kind().type(), object.namespace(), object.name());
        try {
            return new Admission.Review(
                    names.review(key, object).stream().map(NameAdmission::cause).toList(),
                    List.of());
        } catch (DocumentException e) {
            return Admission.Review.CLEAN; // A built-in check reports the malformed field.
        }
    }

    private static Cause cause(NameRefusal refusal) {
        return refusal.reason() == NameRefusal.Reason.Invalid
                ? Cause.invalid(refusal.field(), refusal.message())
                : Cause.forbidden(refusal.field(), refusal.message());
    }
}
