package dev.portolan.scheduler.loop.whatif;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;
import java.util.function.Function;

/** Parses stored objects so that one tenant's malformed object cannot fail another's query. */
final class LenientReader {
    private LenientReader() {}

    /**
     * Returns empty for a malformed object. The controller that owns the object reports the error.
     */
    static <T> Optional<T> read(StoredObject object, Function<Document, T> parser) {
        try {
            return Optional.of(parser.apply(object.content()));
        } catch (DocumentException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
