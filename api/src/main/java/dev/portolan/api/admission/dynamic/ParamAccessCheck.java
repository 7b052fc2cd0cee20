package dev.portolan.api.admission.dynamic;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.admission.policy.AdmissionPolicy;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/**
 * The check that the author of a policy or a binding may read its parameters. A policy can quote
 * them in a message, and Portolan reads them with its own rights.
 */
final class ParamAccessCheck {
    private static final ResourceType ANY_TYPE = new ResourceType("*", "*");

    private ParamAccessCheck() {}

    /**
     * Checks a write of an admission policy or a binding, and allows all other requests.
     *
     * @throws ApiException 403 if the permission is missing
     */
    static void require(AdmissionRequest request, AdmissionContext context) {
        if (!(request.object().get() instanceof ObjectNode json)
                || json.path("spec").equals(request.oldObject().get().path("spec"))) {
            return;
        }
        Document object = Document.wrap(json);
        if (request.key().type().equals(ResourceType.ADMISSION_POLICIES)
                && object.has("spec", "paramKind")) {
            requireGet(
                    request,
                    context,
                    AccessRequest.Resource.of("get", paramType(object, context), Namespace.NONE),
                    "spec.paramKind");
        } else if (request.key().type().equals(ResourceType.ADMISSION_POLICY_BINDINGS)
                && object.has("spec", "paramRef")) {
            ResourceType type =
                    context.find(
                                    ResourceKey.of(
                                            ResourceType.ADMISSION_POLICIES,
                                            object.text("spec", "policyName")))
                            .map(policy -> paramType(policy.content(), context))
                            .orElse(ANY_TYPE);
            requireGet(
                    request,
                    context,
                    AccessRequest.Resource.of(
                                    "get",
                                    type,
                                    Namespace.of(object.text("spec", "paramRef", "namespace")))
                            .withName(object.text("spec", "paramRef", "name")),
                    "spec.paramRef");
        }
    }

    /** A kind that is not served may be served later, so it stands for every type. */
    private static ResourceType paramType(Document policy, AdmissionContext context) {
        return AdmissionPolicy.ParamKind.of(policy)
                .flatMap(kind -> context.kinds().byKind(kind.apiVersion(), kind.kind()))
                .map(ServedKind::type)
                .orElse(ANY_TYPE);
    }

    private static void requireGet(
            AdmissionRequest request,
            AdmissionContext context,
            AccessRequest.Resource read,
            String field) {
        context.authorizer()
                .require(
                        request.caller(),
                        read,
                        request.key(),
                        field + " lets the policy read objects");
        // A grant for all namespaces or all types does not imply the members' credentials.
        ResourceType type = new ResourceType(read.group(), read.resource());
        for (Namespace namespace : Namespace.WITH_CREDENTIALS) {
            if ((type.equals(ResourceType.SECRETS) || type.equals(ANY_TYPE))
                    && (read.namespace().isNone() || read.namespace().equals(namespace))) {
                context.authorizer()
                        .require(
                                request.caller(),
                                AccessRequest.Resource.of("get", ResourceType.SECRETS, namespace)
                                        .withName(read.name()),
                                request.key(),
                                field + " lets the policy read objects");
            }
        }
    }
}
