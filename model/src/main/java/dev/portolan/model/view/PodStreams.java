package dev.portolan.model.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The log, exec, attach, port-forward and proxy streams of members' pods. Thread-safe. */
@FunctionalInterface
public interface PodStreams {
    /**
     * Opens a stream, and blocks until the member has answered.
     *
     * @throws MemberException if the member is unreachable or refuses
     */
    MemberStream open(Request request) throws InterruptedException;

    /**
     * A request for a pod's subresource.
     *
     * @param pod the key of the pod in the member
     * @param upgradeHeaders the headers of a WebSocket or SPDY handshake; empty for a plain
     *     response
     */
    record Request(
            ClusterName member,
            ResourceKey pod,
            String subresource,
            Map<String, List<String>> query,
            Map<String, List<String>> upgradeHeaders,
            Optional<ProxyCall> proxy) {
        public Request {
            query = ImmutableCopy.of(query);
            upgradeHeaders = ImmutableCopy.of(upgradeHeaders);
        }
    }

    /**
     * An HTTP request to a pod's port.
     *
     * @param scheme empty for http
     * @param port a number; empty for the pod's first port
     * @param path decoded, with its leading slash
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared; the array avoids a copy.
    record ProxyCall(
            String scheme,
            String port,
            String method,
            String path,
            String accept,
            String contentType,
            byte[] body) {}
}
