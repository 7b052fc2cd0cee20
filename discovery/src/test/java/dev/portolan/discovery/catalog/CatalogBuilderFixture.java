package dev.portolan.discovery.catalog;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.net.InetAddress;
import java.util.List;

/** A catalog builder that tests feed with stored objects at increasing revisions. */
abstract class CatalogBuilderFixture {
    static final ServiceName CART = ServiceName.of("boutique", "cart");
    static final ClientLocation IN_FRA = new ClientLocation.InMember(new ClusterName("fra"));

    CatalogBuilder builder = new CatalogBuilder();
    long revision;

    List<String> reverseLookupMembers(String address) {
        return build()
                .reverseLookup(
                        InetAddress.ofLiteral(address).getAddress(), ClientLocation.anywhere())
                .stream()
                .map(ptrTarget -> ptrTarget.member().value())
                .toList();
    }

    ServiceCatalog build() {
        return builder.build(new Revision(revision));
    }

    void put(ResourceType type, String json) {
        Document content = Document.parse(json);
        revision++;
        builder.put(
                new StoredObject(
                        new ResourceKey(type, content.namespace(), content.name()),
                        new Revision(revision),
                        new Revision(revision),
                        content));
    }

    static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, CART.namespace(), name);
    }
}
