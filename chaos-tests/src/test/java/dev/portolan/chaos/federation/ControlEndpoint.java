package dev.portolan.chaos.federation;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The API that the {@link Operator} uses: that of a simulated leader, or that of the lab. */
interface ControlEndpoint {
    Optional<StoredObject> get(ResourceKey key);

    List<StoredObject> list(ResourceType type, Namespace namespace);

    /** Returns at least the types that have an object. */
    List<ResourceType> types();

    String pathOf(ResourceKey key);

    ApiResponse.Buffered send(String method, URI uri, String contentType, String body);
}
