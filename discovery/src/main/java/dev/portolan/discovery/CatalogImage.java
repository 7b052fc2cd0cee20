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
 * A catalogue as a sequence of byte strings, to be kept where it outlives the process. Services
 * stand there as they do in memory, so that a million of them are read as fast as bytes are copied.
 */
public final class CatalogImage {
    /** The number of this form. Another one has another number, and this one is still read. */
    private static final int FORMAT = 3;

    private static final int UNSEEDED_FORMAT = 2;

    private CatalogImage() {}

    /** Hands over the parts, in the order in which {@link #read} wants them back. */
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
     * @param parts gives the next one each time
     * @throws IllegalArgumentException when they are of a form that is not known here
     */
    public static ServiceCatalog read(Supplier<byte[]> parts) {
        RecordReader head = RecordReader.of(parts.get());
        long format = head.readNumber();
        if (format != FORMAT && format != UNSEEDED_FORMAT) {
            throw new IllegalArgumentException(
                    "a catalogue in form " + format + "; this version reads " + FORMAT);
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
