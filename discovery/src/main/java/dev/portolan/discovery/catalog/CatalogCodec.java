package dev.portolan.discovery.catalog;

import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;
import dev.portolan.discovery.table.RecordTable;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serializes a service catalog to byte chunks, so that it can survive a restart. Services keep
 * their in-memory encoding, so loading a million of them only copies bytes.
 */
public final class CatalogCodec {
    /** Increment this when the encoding changes, and keep released versions readable. */
    private static final int FORMAT_VERSION = 1;

    private CatalogCodec() {}

    /** Emits the chunks in the order that {@link #read} expects. */
    public static void write(ServiceCatalog catalog, Consumer<byte[]> chunks) {
        ServiceTable services = catalog.services();
        var header = new PackedRecordWriter();
        header.putVarLong(FORMAT_VERSION);
        header.putVarLong(catalog.revision().value());
        header.putVarLong(services.size());
        header.putVarLong(services.clusters().size());
        services.clusters().forEach(cluster -> header.putString(cluster.value()));
        header.putVarLong(services.namespaces().size());
        services.namespaces().forEach(namespace -> header.putString(namespace.name()));
        header.putVarLong(catalog.nonServiceObjects().size());
        chunks.accept(header.toBytes());
        catalog.nonServiceObjects().forEach(object -> chunks.accept(encodeObject(object)));
        services.services().write(chunks);
        services.reverseIndex().write(chunks);
    }

    /**
     * Restores a catalog.
     *
     * @param chunks returns the next chunk on each call
     * @throws IllegalArgumentException if the format version is unsupported
     */
    public static ServiceCatalog read(Supplier<byte[]> chunks) {
        PackedRecordReader header = PackedRecordReader.of(chunks.get());
        long format = header.readVarLong();
        if (format != FORMAT_VERSION) {
            throw new IllegalArgumentException(
                    "unsupported catalog format "
                            + format
                            + "; this version reads "
                            + FORMAT_VERSION);
        }
        Revision revision = new Revision(header.readVarLong());
        int size = header.readVarInt();
        List<ClusterName> clusters = new ArrayList<>();
        for (int remaining = header.readVarInt(); remaining > 0; remaining--) {
            clusters.add(new ClusterName(header.readString()));
        }
        Set<Namespace> namespaces = new HashSet<>();
        for (int remaining = header.readVarInt(); remaining > 0; remaining--) {
            namespaces.add(Namespace.of(header.readString()));
        }
        var builder = new CatalogBuilder();
        for (int remaining = header.readVarInt(); remaining > 0; remaining--) {
            builder.put(decodeObject(PackedRecordReader.of(chunks.get())));
        }
        return builder.build(revision)
                .withServices(
                        new ServiceTable(
                                new ServiceChangeTracker(),
                                RecordTable.read(chunks),
                                RecordTable.read(chunks),
                                size,
                                clusters,
                                namespaces));
    }

    private static byte[] encodeObject(StoredObject object) {
        ResourceKey key = object.key();
        var writer = new PackedRecordWriter();
        writer.putString(key.type().group());
        writer.putString(key.type().plural());
        writer.putString(key.namespace().name());
        writer.putString(key.name());
        writer.putVarLong(object.created().value());
        writer.putVarLong(object.revision().value());
        byte[] content = object.content().toBytes();
        writer.putBytes(content, 0, content.length);
        return writer.toBytes();
    }

    private static StoredObject decodeObject(PackedRecordReader reader) {
        ResourceType type = new ResourceType(reader.readString(), reader.readString());
        return new StoredObject(
                new ResourceKey(type, Namespace.of(reader.readString()), reader.readString()),
                new Revision(reader.readVarLong()),
                new Revision(reader.readVarLong()),
                Document.packed(reader.readRemaining()));
    }
}
