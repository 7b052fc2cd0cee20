package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.AGE;
import static dev.portolan.api.schema.column.TableCells.NAME;
import static dev.portolan.api.schema.column.TableCells.join;
import static dev.portolan.api.schema.column.TableCells.orNone;
import static dev.portolan.api.schema.column.TableCells.text;
import static dev.portolan.api.schema.column.TableCells.wide;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import java.util.List;

/** The printer columns of Services, endpoints, Ingresses and NetworkPolicies. */
public final class NetworkColumns {
    private NetworkColumns() {}

    public static List<PrinterColumn> services() {
        return List.of(
                NAME,
                text(
                        "Type",
                        "Type of the Service.",
                        o -> o.optionalText("spec", "type").orElse("ClusterIP")),
                text(
                        "Cluster-IP",
                        "Cluster-internal IP address.",
                        o -> orNone(o.text("spec", "clusterIP"))),
                text("External-IP", "External addresses.", NetworkColumns::externalIp),
                text("Port(s)", "Exposed ports.", NetworkColumns::ports),
                AGE,
                wide(
                        "Selector",
                        "Labels that select the pods.",
                        o -> TableCells.formatMap(o.at("spec", "selector"))));
    }

    public static List<PrinterColumn> endpoints() {
        return List.of(
                NAME,
                text("Endpoints", "Addresses that are ready.", NetworkColumns::formatEndpoints),
                AGE);
    }

    public static List<PrinterColumn> endpointSlices() {
        return List.of(
                NAME,
                text("AddressType", "Type of the endpoint addresses.", o -> o.text("addressType")),
                text(
                        "Ports",
                        "Endpoint ports.",
                        o -> orUnset(join(o.at("ports"), port -> port.path("port").asText("*")))),
                text(
                        "Endpoints",
                        "Endpoint addresses.",
                        o ->
                                orUnset(
                                        join(
                                                o.at("endpoints"),
                                                endpoint ->
                                                        join(
                                                                endpoint.path("addresses"),
                                                                JsonNode::asText)))),
                AGE);
    }

    public static List<PrinterColumn> ingresses() {
        return List.of(
                NAME,
                text(
                        "Class",
                        "Name of the IngressClass.",
                        o -> orNone(o.text("spec", "ingressClassName"))),
                text("Hosts", "Host names in the rules.", NetworkColumns::hosts),
                text("Address", "Load balancer addresses.", o -> ingressAddresses(o)),
                text("Ports", "Exposed ports.", o -> o.has("spec", "tls") ? "80, 443" : "80"),
                AGE);
    }

    public static List<PrinterColumn> ingressClasses() {
        return List.of(
                NAME,
                text(
                        "Controller",
                        "Controller that implements the class.",
                        o -> o.text("spec", "controller")),
                text(
                        "Parameters",
                        "Name of the parameters object.",
                        o -> orNone(o.text("spec", "parameters", "name"))),
                AGE);
    }

    public static List<PrinterColumn> networkPolicies() {
        return List.of(
                NAME,
                text(
                        "Pod-Selector",
                        "Pods that the policy applies to.",
                        o -> TableCells.formatSelector(o.at("spec", "podSelector"))),
                AGE);
    }

    private static String externalIp(Document service) {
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

    private static String ingressAddresses(Document object) {
        return join(
                object.at("status", "loadBalancer", "ingress"),
                entry -> entry.path("ip").asText(entry.path("hostname").asText()));
    }

    private static String ports(Document service) {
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

    private static String formatEndpoints(Document endpoints) {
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

    private static String hosts(Document ingress) {
        String hosts = join(ingress.at("spec", "rules"), rule -> rule.path("host").asText("*"));
        return hosts.isEmpty() ? "*" : hosts;
    }

    private static String orUnset(String text) {
        return text.isEmpty() ? "<unset>" : text;
    }
}
