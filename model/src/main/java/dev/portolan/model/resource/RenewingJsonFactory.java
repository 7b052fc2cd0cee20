package dev.portolan.model.resource;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A factory for untrusted JSON. Jackson keeps thousands of field names for later parsers, however
 * long they are. This one starts with a new table after every 4 MiB of input, and keeps no names of
 * a stream. Thread-safe.
 */
@SuppressWarnings("serial") // It is never serialized.
public final class RenewingJsonFactory extends JsonFactory {
    private static final int BYTES_PER_TABLE = 4 << 20;

    private final AtomicLong parsedBytes = new AtomicLong();
    private volatile @Nullable JsonFactory current;

    public RenewingJsonFactory(JsonFactoryBuilder settings) {
        super(settings);
    }

    @Override
    public JsonFactory copy() {
        return new RenewingJsonFactory(new JsonFactoryBuilder(this));
    }

    @Override
    public JsonParser createParser(byte[] json) throws IOException {
        return createParser(json, 0, json.length);
    }

    @Override
    public JsonParser createParser(byte[] json, int offset, int length) throws IOException {
        return factoryFor(length).createParser(json, offset, length);
    }

    @Override
    public JsonParser createParser(String json) throws IOException {
        return factoryFor(json.length()).createParser(json);
    }

    @Override
    public JsonParser createParser(InputStream json) throws IOException {
        return withNewTable(new JsonFactoryBuilder(this).disable(Feature.CANONICALIZE_FIELD_NAMES))
                .createParser(new InputStreamReader(json, StandardCharsets.UTF_8));
    }

    private JsonFactory factoryFor(int bytes) {
        JsonFactory factory = current;
        if (parsedBytes.addAndGet(bytes) >= BYTES_PER_TABLE || factory == null) {
            parsedBytes.set(bytes);
            factory = withNewTable(new JsonFactoryBuilder(this));
            current = factory;
        }
        return factory;
    }

    private JsonFactory withNewTable(JsonFactoryBuilder settings) {
        return settings.recyclerPool(_getRecyclerPool()).build().setCodec(getCodec());
    }
}
