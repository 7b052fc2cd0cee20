package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.atomix.wire.AtomixEntryCodec;

import io.atomix.primitive.PrimitiveBuilder;
import io.atomix.primitive.PrimitiveManagementService;
import io.atomix.primitive.PrimitiveType;
import io.atomix.primitive.PrimitiveTypeRegistry;
import io.atomix.primitive.SyncPrimitive;
import io.atomix.primitive.config.PrimitiveConfig;
import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.utils.serializer.Namespace;

import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** The Atomix primitive type of the command log, and a registry that contains only this type. */
@SuppressWarnings("rawtypes")
final class AtomixServiceType
        implements PrimitiveType<PrimitiveBuilder, PrimitiveConfig, SyncPrimitive>,
                PrimitiveTypeRegistry {
    private static final String NAME = "portolan-log";

    /**
     * The Kryo registration ID that Atomix assigns to {@code ServiceConfig}. Stored in every log,
     * so it must not change.
     */
    private static final int SERVICE_CONFIG_ID = 56;

    /**
     * A Kryo namespace with only {@code ServiceConfig}, which has no fields. The bytes may come
     * from another node's snapshot, and must not deserialize to any other class.
     */
    private static final Namespace CONFIG_NAMESPACE =
            Namespace.builder()
                    .nextId(SERVICE_CONFIG_ID)
                    .register(ServiceConfig.class)
                    .build("portolan-log");

    private final Supplier<PrimitiveService> serviceFactory;

    AtomixServiceType(Supplier<PrimitiveService> serviceFactory) {
        this.serviceFactory = serviceFactory;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Namespace namespace() {
        return CONFIG_NAMESPACE;
    }

    /** Returns the empty service configuration in Atomix's serialized form. */
    static byte[] configuration() {
        return CONFIG_NAMESPACE.serialize(new ServiceConfig());
    }

    /** Returns the wire codec for this log's entries. */
    static AtomixEntryCodec entryCodec() {
        return new AtomixEntryCodec(NAME, configuration(), LeaderSession.WRITE);
    }

    @Override
    public PrimitiveService newService(ServiceConfig config) {
        return serviceFactory.get();
    }

    @Override
    public Collection<PrimitiveType> getPrimitiveTypes() {
        return List.of(this);
    }

    @Override
    public PrimitiveType getPrimitiveType(String name) {
        if (!name.equals(NAME)) {
            throw new IllegalArgumentException(
                    "the log holds entries of an unknown service \"" + name + "\"");
        }
        return this;
    }

    @Override
    public PrimitiveConfig newConfig() {
        throw new UnsupportedOperationException("the command log does not support Atomix clients");
    }

    @Override
    public PrimitiveBuilder newBuilder(
            String name, PrimitiveConfig config, PrimitiveManagementService management) {
        throw new UnsupportedOperationException("the command log does not support Atomix clients");
    }
}
