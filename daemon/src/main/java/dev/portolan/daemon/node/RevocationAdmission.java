package dev.portolan.daemon.node;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;

/**
 * An admission check that keeps the {@link RevocationList} readable, and current nodes off it.
 * Revoking those could cost the quorum, without which nobody can undo the revocation.
 */
record RevocationAdmission(ControlCluster cluster) implements AdmissionCheck {
    @Override
    public AdmissionCheck.Review review(AdmissionCheck.Input input) {
        Document object = input.object();
        if (!input.hasType(RevocationList.KEY.type())
                || !object.namespace().equals(RevocationList.KEY.namespace())
                || !object.name().equals(RevocationList.KEY.name())) {
            return AdmissionCheck.Review.ALLOWED;
        }
        try {
            return reviewNodes(RevocationList.of(input.oldObject()), RevocationList.read(object));
        } catch (DocumentException e) {
            return AdmissionCheck.Review.invalid(e.field(), e.problem());
        }
    }

    private AdmissionCheck.Review reviewNodes(RevocationList before, RevocationList after) {
        return cluster.nodes().nodes().stream()
                .map(node -> RevocationList.Subject.node(node.address().node().value()))
                .filter(node -> before.find(node).isEmpty() && after.find(node).isPresent())
                .findFirst()
                .map(node ->
                        AdmissionCheck.Review.forbidden(
                                "data[" + node.id() + "]",
                                node.description()
                                        + " still belongs to the control cluster; remove it first,"
                                        + " with `portolan nodes remove`"))
                .orElse(AdmissionCheck.Review.ALLOWED);
    }
}
