package dev.portolan.propagation.desired;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.function.Function;

/** Parses stored objects so that one which cannot be read affects only itself. */
final class StoredObjects {
    private static final Logger LOG = LoggerFactory.getLogger(StoredObjects.class);

    private StoredObjects() {}

    /**
     * Returns the parsed object. One that passed admission but cannot be parsed is logged, and the
     * result is empty.
     */
    static <T> Optional<T> parse(StoredObject object, Function<Document, T> reader) {
        try {
            return Optional.of(reader.apply(object.content()));
        } catch (RuntimeException e) {
            logUnreadable(object.key(), e);
            return Optional.empty();
        }
    }

    static void logUnreadable(ResourceKey key, RuntimeException cause) {
        LOG.warn("event=object-unreadable object=\"{}\" reason=\"{}\"", key, cause.getMessage());
    }
}
