package dev.portolan.daemon.node;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;

import java.util.List;
import java.util.Optional;

/**
 * An admission check that keeps the {@link RevocationList} readable, and current nodes off it.
 * Revoking those could cost the quorum, without which nobody can undo the revocation.
 */
record RevocationAdmission(ControlNode control) implements AdmissionCheck {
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
        List<NodeAddress> nodes =
                control.cluster().nodes().nodes().stream().map(node -> node.address()).toList();
        return nodes.stream()
                .map(node -> RevocationList.Subject.node(node.node().value()))
                .filter(node -> before.find(node).isEmpty() && after.find(node).isPresent())
                .findFirst()
                .map(node ->
                        AdmissionCheck.Review.forbidden(
                                "data[" + node.id() + "]",
                                node.description()
                                        + " still belongs to the control cluster; remove it first,"
                                        + " with `portolan nodes remove`"))
                .or(() -> reviewKeys(nodes, before, after))
                .orElse(AdmissionCheck.Review.ALLOWED);
    }

    private Optional<AdmissionCheck.Review> reviewKeys(
            List<NodeAddress> nodes, RevocationList before, RevocationList after) {
        if (!after.hasKeysBeyond(before)) {
            return Optional.empty();
        }
        return nodes.stream()
                .flatMap(node ->
                        control
                                .currentKeyOf(node)
                                .map(key ->
                                        RevocationList.Subject.key(
                                                key.getEncoded(), "node " + node.node()))
                                .stream())
                .filter(key -> before.find(key).isEmpty() && after.find(key).isPresent())
                .findFirst()
                .map(key ->
                        AdmissionCheck.Review.forbidden(
                                "data[" + key.id() + "]",
                                key.description()
                                        + " is still in use; first give the node a new key, or"
                                        + " remove it with `portolan nodes remove`"));
    }
}
