package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordTable;
import dev.portolan.discovery.table.RecordWriter;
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
 * Serializes a service catalog to byte chunks, so that it can survive a restart. Services keep their in-memory encoding, so loading a million of them only copies bytes.
 */
public final class CatalogImage {
    /**
 * Increment this when the encoding changes, and keep the previous version readable.
 */
    private static final int FORMAT = 3;

    private static final int UNSEEDED_FORMAT = 2;

    private CatalogImage() {}

    /**
 * Emits the chunks in the order that {@link #read} expects.
 */
    public static void write(ServiceCatalog catalog, Consumer<byte[]> parts) {
        ServiceTable services = catalog.services();
        var head = new RecordWriter();
        head.putNumber(FORMAT);
        head.putNumber(catalog.revision().value());
        head.putNumber(services.size());
        head.putNumber(services.clusters().size());
        services.clusters().forEach(cluster -> head.putText(cluster.value()));
        head.putNumber(services.namespaces().size());
        services.namespaces().forEach(namespace -> head.putText(namespace.name()));
        head.putNumber(catalog.others().size());
        parts.accept(head.toBytes());
        catalog.others().forEach(object -> parts.accept(packed(object)));
        services.services().write(parts);
        services.pointers().write(parts);
    }

    /**
 * Restores a catalog.
 * @param parts returns the next chunk on each call
 * @throws IllegalArgumentException if the format version is unsupported
 */
    public static ServiceCatalog read(Supplier<byte[]> parts) {
        RecordReader head = RecordReader.of(parts.get());
        long format = head.readNumber();
        if (format != FORMAT && format != UNSEEDED_FORMAT) {
            throw new IllegalArgumentException(
                    "unsupported catalog format " + format + "; this version reads " + FORMAT);
        }
        Revision revision = new Revision(head.readNumber());
        int size = head.readCount();
        List<ClusterName> clusters = new ArrayList<>();
        for (int left = head.readCount(); left > 0; left--) {
            clusters.add(new ClusterName(head.readText()));
        }
        Set<Namespace> namespaces = new HashSet<>();
        for (int left = head.readCount(); left > 0; left--) {
            namespaces.add(Namespace.of(head.readText()));
        }
        var others = new CatalogBuilder();
        for (int left = head.readCount(); left > 0; left--) {
            others.put(object(RecordReader.of(parts.get())));
        }
        return others.build(revision)
                .with(
                        new ServiceTable(
                                new ChangeMarks(),
                                RecordTable.read(parts),
                                RecordTable.read(parts),
                                size,
                                clusters,
                                namespaces));
    }

    private static byte[] packed(StoredObject object) {
        ResourceKey key = object.key();
        var writer = new RecordWriter();
        writer.putText(key.type().group());
        writer.putText(key.type().plural());
        writer.putText(key.namespace().name());
        writer.putText(key.name());
        writer.putNumber(object.created().value());
        writer.putNumber(object.revision().value());
        byte[] content = object.content().toBytes();
        writer.putBytes(content, 0, content.length);
        return writer.toBytes();
    }

    private static StoredObject object(RecordReader from) {
        ResourceType type = new ResourceType(from.readText(), from.readText());
        return new StoredObject(
                new ResourceKey(type, Namespace.of(from.readText()), from.readText()),
                new Revision(from.readNumber()),
                new Revision(from.readNumber()),
                Document.packed(from.readRest()));
    }
}
