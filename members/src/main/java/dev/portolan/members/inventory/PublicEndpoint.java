package dev.portolan.members.inventory;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.MemberAccess;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Json;

import java.util.Optional;

/**
 * The part of a member's access that anyone may know: its address and certificate authority.
 *
 * @param authority certificates in PEM; empty for the system trust store
 * @param serverName the name in the server's certificate; empty for the server's host
 */
record PublicEndpoint(String server, Optional<String> authority, Optional<String> serverName) {
    /** Drops the credentials, also a password in the URL and a private key in the CA's file. */
    static PublicEndpoint of(MemberAccess access) {
        return new PublicEndpoint(
                access.endpoint().replaceFirst("//[^/]*@", "//"),
                access.credentials()
                        .caCertificate()
                        .map(pem ->
                                Pem.parseCertificates("the member's CA", pem).stream()
                                        .map(Pem::encode)
                                        .collect(joining())),
                access.credentials().serverName());
    }

    /**
     * Returns a kubeconfig's {@code cluster} entry. Its extension names the cluster to the
     * consumer's credential plugin (KEP-5339).
     */
    ObjectNode toKubeconfigCluster(ClusterName member) {
        ObjectNode cluster = Json.mapper().createObjectNode().put("server", server);
        authority.ifPresent(
                pem -> cluster.put("certificate-authority-data", Base64Text.encode(pem)));
        serverName.ifPresent(name -> cluster.put("tls-server-name", name));
        cluster.putArray("extensions")
                .addObject()
                .put("name", "client.authentication.k8s.io/exec")
                .putObject("extension")
                .put("clusterName", member.value());
        return cluster;
    }
}
