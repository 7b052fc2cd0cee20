package dev.portolan.api.kube.view;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Optional;

/**
 * The mark of a pod that a user has taken from its controller. It keeps the pod in that user's
 * view. Thread-safe.
 */
record ReleasedPods(ResourceStore store) {
    /**
     * The annotation: {@code NAMESPACE_UID API_VERSION KIND NAME}, of the pod's former template.
     */
    static final String ANNOTATION = "portolan.dev/released-from";

    String mark(WorkloadRef template) {
        return String.join(
                " ",
                uidOf(template.namespace()).orElse(""),
                template.apiVersion(),
                template.kind(),
                template.name());
    }

    /**
     * Gives a marked pod its former template. The mark means nothing to another federation, or to a
     * later namespace of that name.
     */
    MemberObject withTemplate(MemberObject object) {
        Document pod = object.content();
        String[] words = pod.text("metadata", "annotations", ANNOTATION).split(" ", 5);
        return words.length == 4
                        && pod.kind().equals("Pod")
                        && object.template().isEmpty()
                        && uidOf(pod.namespace()).equals(Optional.of(words[0]))
                ? new MemberObject(
                        object.member(),
                        pod,
                        Optional.of(new WorkloadRef(words[1], words[2], pod.namespace(), words[3])))
                : object;
    }

    private Optional<String> uidOf(Namespace namespace) {
        return store.getLocal(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                .map(found -> found.content().uid());
    }
}
