package dev.portolan.api.kube.view;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.MemberObjectSource;

import java.util.List;
import java.util.stream.Collectors;

/** The errors and warnings of the federated view. */
final class ViewErrors {
    private ViewErrors() {}

    static ApiException of(MemberException failure) {
        return failure.reason() == MemberException.Reason.UNREACHABLE
                ? unavailable("cannot reach member " + failure.getMessage())
                : ApiErrors.badRequest("member " + failure.getMessage());
    }

    /** Returns the error for a write. Without a clear answer, the member may have made it. */
    static ApiException ofWrite(MemberException failure, boolean dryRun) {
        boolean isUnclear =
                failure.reason() == MemberException.Reason.UNREACHABLE
                        || failure.reason() == MemberException.Reason.SERVER_ERROR;
        return isUnclear && !dryRun
                ? new ApiException(ApiErrors.outcomeUnknown("member " + failure.getMessage()))
                : of(failure);
    }

    /** Passes on a member's refusal, by whose code and causes clients decide to retry. */
    static ApiException of(ClusterName member, MemberObjectSource.Reply refusal) {
        Document status = refusal.body();
        return new ApiException(
                new FailureStatus(
                                Math.clamp(refusal.code(), 400, 599),
                                status.text("reason"),
                                "member " + member + ": " + status.text("message"))
                        .withSubject(
                                new FailureStatus.Subject(
                                        status.text("details", "group"),
                                        status.text("details", "kind"),
                                        status.text("details", "name")))
                        .withCauses(
                                status.items("details", "causes").stream()
                                        .map(cause -> Json.read(cause, StatusCause.class))
                                        .toList()));
    }

    static ApiException unavailable(String message) {
        return new ApiException(503, "ServiceUnavailable", message);
    }

    static ApiException readOnly(String subject) {
        return new ApiException(
                405,
                "MethodNotAllowed",
                "the control cluster shows "
                        + subject
                        + " of the members read-only; use the member's own API server, or"
                        + " change the template if there is one");
    }

    static ApiException ambiguous(ResourceKey key, List<ViewEntry> candidates) {
        return ApiErrors.badRequest(
                "%s \"%s\" exists in several members; use one of these names: %s"
                        .formatted(
                                key.type(),
                                key.name(),
                                candidates.stream()
                                        .map(entry -> entry.object().key().name())
                                        .collect(Collectors.joining(", "))));
    }

    static String notReady(ClusterName member) {
        return "member " + member + " is not Ready";
    }

    static String missing(String problem, ResourceType type) {
        return problem + "; its " + type.plural() + " may be missing or out of date";
    }

    /** Clients repeat a request by themselves while the member is being listed. */
    static ApiException incomplete(MemberFeed.Problem problem) {
        var status =
                new FailureStatus(
                        503,
                        "ServiceUnavailable",
                        problem.message()
                                + ", so the list would be incomplete; list in pages (limit=500), or"
                                + " select fewer namespaces or members");
        return new ApiException(
                problem.gap() == MemberFeed.Gap.LISTING ? status.withRetryAfter(5) : status);
    }
}
