package dev.portolan.daemon.node;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.names.NameRefusal;
import dev.portolan.dns.names.GlobalNameValidator;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;

/**
 * An admission check that rejects a GlobalName or DNSEndpoint unless the DNS servers would serve
 * all its records. Both kinds claim DNS names. A claim fails if, for example, its zone is not
 * delegated to the namespace, or another namespace owns the name.
 */
record DnsNameAdmission(GlobalNameValidator nameReview) implements AdmissionCheck {
    @Override
    public AdmissionCheck.Review review(AdmissionCheck.Input input) {
        Document object = input.object();
        // Skip an unchanged spec: an object that no longer owns its DNS names must still be able to
        // drop a finalizer or change a label.
        if (!GlobalNamesBuilder.CLAIM_TYPES.contains(input.kind().type())
                || input.oldObject()
                        .filter(old -> old.at("spec").equals(object.at("spec")))
                        .isPresent()) {
            return AdmissionCheck.Review.ALLOWED;
        }
        var key = new ResourceKey(input.kind().type(), object.namespace(), object.name());
        try {
            return new AdmissionCheck.Review(
                    nameReview.validate(key, object).stream()
                            .map(DnsNameAdmission::toCause)
                            .toList(),
                    List.of());
        } catch (DocumentException e) {
            return AdmissionCheck.Review.ALLOWED; // A built-in check reports the malformed field.
        }
    }

    private static StatusCause toCause(NameRefusal refusal) {
        return refusal.reason() == NameRefusal.Reason.Invalid
                ? StatusCause.invalid(refusal.field(), refusal.message())
                : StatusCause.forbidden(refusal.field(), refusal.message());
    }
}
