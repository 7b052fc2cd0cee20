package dev.portolan.api.kubectl;

import dev.portolan.api.RunningServer;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A JUnit extension that injects a {@link Kubectl} with a fresh namespace, and the API server that all test classes share. Tests are skipped if kubectl is not installed.
 */
final class WithKubectl implements BeforeAllCallback, ParameterResolver {
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    /**
 * The shared server and kubectl's working directory.
 */
    private record Session(RunningServer server, Path binary, Path folder)
            implements AutoCloseable {
        static Session open() {
            Path binary = ExternalPrograms.kubectl();
            try {
                Path folder = Files.createTempDirectory("portolan-kubectl");
                RunningServer server = RunningServer.ofFederation();
                server.kubeconfig().write(folder.resolve("kubeconfig"));
                return new Session(server, binary, folder);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        Kubectl newKubectl() {
            Kubectl operator = new Kubectl(binary, folder, List.of());
            String namespace = "test-" + NAMESPACES.incrementAndGet();
            operator.run(
                            "create",
                            "-f",
                            operator.manifest(
                                    namespace + ".yaml",
                                    """
                                    apiVersion: v1
                                    kind: Namespace
                                    metadata: {name: %s}
                                    """
                                            .formatted(namespace)))
                    .succeeded();
            return new Kubectl(binary, folder, List.of("--namespace", namespace));
        }

        @Override
        public void close() throws IOException {
            server.close();
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == Kubectl.class || type == RunningServer.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Session session =
                context.getRoot()
                        .getStore(Namespace.create(WithKubectl.class))
                        .computeIfAbsent("session", key -> Session.open(), Session.class);
        return parameter.getParameter().getType() == Kubectl.class
                ? session.newKubectl()
                : session.server();
    }

    /** Checks for kubectl early: JUnit turns a skip during parameter resolution into a failure. */
    @Override
    public void beforeAll(ExtensionContext context) {
        ExternalPrograms.require("kubectl");
    }
}
