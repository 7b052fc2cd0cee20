package dev.portolan.members.view;

import dev.portolan.members.FederationUid;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.StreamingClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.view.MemberDryRun;
import dev.portolan.model.view.MemberObjectSource;
import dev.portolan.model.view.MemberViewPorts;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The means to reach one member for a user's request.
 *
 * @param connection used only for API discovery
 */
public record MemberLink(
        StreamingClient client, MemberConnection connection, FederationUid federation) {
    private static final Duration MAX_USAGE_AGE = Duration.ofSeconds(10);
    private static final String REJOIN =
            "to repair the member, run `portolan join` for it again, or upgrade the agent's chart";

    /** The source of links. It throws {@link MemberException} for a member without a connection. */
    @FunctionalInterface
    public interface Source {
        MemberLink to(ClusterName member);
    }

    /** Returns the ports of the federated view. */
    public static MemberViewPorts ports(Source links, MemberDryRun dryRun) {
        return new MemberViewPorts(
                new MemberObjectReader(links),
                new PodStreamOpener(links),
                new ResourceMetricsReader(links, MAX_USAGE_AGE),
                dryRun);
    }

    ClusterName member() {
        return connection.member();
    }

    /** Sends a GET request, whose response the caller closes. */
    JsonResponse get(String path, String accept) throws InterruptedException {
        return new JsonResponse(
                member(),
                client.send("GET", path, Map.of("Accept", List.of(accept)), Optional.empty()));
    }

    public JsonResponse get(String path) throws InterruptedException {
        return get(path, "application/json");
    }

    /** Sends a request with a body, whose response the caller closes. */
    public JsonResponse send(String method, String path, String contentType, Document body)
            throws InterruptedException {
        var headers =
                Map.of("Accept", List.of("application/json"), "Content-Type", List.of(contentType));
        return new JsonResponse(member(), client.send(method, path, headers, Optional.of(body)));
    }

    /** Sends a user's write, and returns the answer unless it concerns Portolan's account. */
    MemberObjectSource.Reply write(String method, String path, String contentType, Document body)
            throws InterruptedException {
        try (JsonResponse response = send(method, path, contentType, body)) {
            Document answer = response.document();
            if (response.status() == 401
                    || lacksPermission(response.status(), answer.text("message"))) {
                throw refusal(response.status(), MessageText.abbreviate(answer.text("message")));
            }
            return new MemberObjectSource.Reply(response.status(), answer);
        }
    }

    /** Throws the member's refusal unless the response is a success. */
    void requireSuccess(JsonResponse response) throws InterruptedException {
        if (!response.isSuccess()) {
            throw refusal(response);
        }
    }

    /** Returns the error for a response that is not a success. */
    MemberException refusal(JsonResponse response) throws InterruptedException {
        return refusal(response.status(), response.errorMessage());
    }

    private static boolean lacksPermission(int status, String message) {
        return status == 403 && message.contains("User \"");
    }

    private MemberException refusal(int status, String message) {
        return MemberException.refused(
                member(),
                lacksPermission(status, message)
                        ? "Portolan's account in the member lacks a permission: "
                                + message
                                + "; "
                                + REJOIN
                        : message);
    }
}
