package dev.portolan.api.access;

import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.cluster.OnDelete;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.PropagationRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.OrphanFinalizer;

import java.util.Set;
import java.util.TreeSet;

/**
 * Authorizes the propagation controls with which pods keep running after their PlacementQuota has
 * stopped counting them. Turning one on needs {@link PlacementQuota#BYPASS_VERB} on each quota of
 * the namespace. Thread-safe.
 */
record QuotaBypassAuthorizer(
        RbacAuthorizer rbacAuthorizer, AdmissionCheck.ObjectLister objectLister) {
    void check(ObjectWrite write) {
        if (write.key().namespace().isNone() || !mayRunPods(write.type())) {
            return;
        }
        Set<String> added = controls(write.type(), write.object());
        write.oldObject().ifPresent(old -> added.removeAll(controls(write.type(), old)));
        if (added.isEmpty()) {
            return;
        }
        require(write.caller(), write.key(), added.iterator().next());
    }

    void require(UserIdentity caller, ResourceKey key, String control) {
        for (Document quota : objectLister.list(ResourceType.PLACEMENT_QUOTAS, key.namespace())) {
            rbacAuthorizer.require(
                    caller,
                    AccessRequest.Resource.of(
                                    PlacementQuota.BYPASS_VERB,
                                    ResourceType.PLACEMENT_QUOTAS,
                                    key.namespace())
                            .withName(quota.name()),
                    key,
                    control + " can keep pods running beyond the PlacementQuota " + quota.name());
        }
    }

    private static boolean mayRunPods(ResourceType type) {
        return !type.group().isEmpty()
                || type.equals(ResourceType.PODS)
                || type.equals(ResourceType.REPLICATION_CONTROLLERS);
    }

    private static Set<String> controls(ResourceType type, Document object) {
        Set<String> controls = new TreeSet<>();
        if (PropagationAnnotations.isSuspended(object)) {
            controls.add("the annotation " + PropagationAnnotations.SUSPEND);
        }
        if (PropagationAnnotations.onDelete(object).filter(OnDelete.Keep::equals).isPresent()) {
            controls.add("the annotation " + PropagationAnnotations.ON_DELETE);
        }
        if (ObjectFields.finalizers(object).contains(OrphanFinalizer.NAME)) {
            controls.add("the finalizer " + OrphanFinalizer.NAME);
        }
        if (OrphanFinalizer.appliesTo(type)
                && ObjectFields.finalizers(object).contains(OwnerState.ORPHAN_FINALIZER)) {
            // It becomes the policy of a deletion by anyone, such as the garbage collector.
            controls.add("the finalizer " + OwnerState.ORPHAN_FINALIZER);
        }
        if (type.equals(ResourceType.REPLICATION_CONTROLLERS)) {
            controls.add("a ReplicationController, whose selector can change,");
        }
        if (type.equals(ResourceType.AUTOSCALERS) && Autoscaler.isPerMember(object)) {
            controls.add("the annotation " + Autoscaler.PER_MEMBER_ANNOTATION);
        }
        if (type.equals(ResourceType.PLACEMENT_POLICIES)) {
            PropagationRule rule = PropagationRule.read(object);
            if (rule.suspend()) {
                controls.add("spec.propagation.suspend");
            }
            if (rule.onDelete() == OnDelete.Keep) {
                controls.add("spec.propagation.onDelete");
            }
            rule.drift().ignore().stream()
                    .filter(field -> !field.steps().getFirst().equals("metadata"))
                    .forEach(field -> controls.add("ignoring drift at " + field));
        }
        return controls;
    }
}
