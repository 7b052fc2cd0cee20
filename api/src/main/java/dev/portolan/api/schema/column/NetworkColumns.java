package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.join;
import static dev.portolan.api.schema.column.TableCells.orNone;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

/** The computed table cells of Services, Endpoints and Ingresses. */
final class NetworkColumns {
    private NetworkColumns() {}

    static String externalIp(Document service) {
        String external = join(service.at("spec", "externalIPs"), JsonNode::asText);
        return switch (service.text("spec", "type")) {
            case "ExternalName" -> service.text("spec", "externalName");
            case "LoadBalancer" -> {
                String addresses = ingressAddresses(service);
                String joined =
                        addresses.isEmpty() || external.isEmpty()
                                ? addresses + external
                                : addresses + "," + external;
                yield joined.isEmpty() ? "<pending>" : joined;
            }
            default -> orNone(external);
        };
    }

    static String ingressAddresses(Document object) {
        return join(
                object.at("status", "loadBalancer", "ingress"),
                entry -> entry.path("ip").asText(entry.path("hostname").asText()));
    }

    static String ports(Document service) {
        return orNone(
                join(
                        service.at("spec", "ports"),
                        port ->
                                port.path("port").asText()
                                        + (port.path("nodePort").asInt() > 0
                                                ? ":" + port.path("nodePort").asText()
                                                : "")
                                        + "/"
                                        + port.path("protocol").asText("TCP")));
    }

    static String formatEndpoints(Document endpoints) {
        StringBuilder joined = new StringBuilder();
        for (JsonNode subset : endpoints.at("subsets")) {
            for (JsonNode address : subset.path("addresses")) {
                String ip = address.path("ip").asText();
                for (JsonNode port : subset.path("ports")) {
                    joined.append(joined.isEmpty() ? "" : ",").append(ip);
                    joined.append(':').append(port.path("port").asText());
                }
            }
        }
        return orNone(joined.toString());
    }
}
