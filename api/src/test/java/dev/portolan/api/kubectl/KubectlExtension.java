package dev.portolan.api.kubectl;

import dev.portolan.api.TestApiServer;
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
 * A JUnit extension that injects a {@link KubectlRunner} with a fresh namespace, and the API server
 * that all test classes share. Tests are skipped if kubectl is not installed.
 */
final class KubectlExtension implements BeforeAllCallback, ParameterResolver {
    private static final AtomicInteger NAMESPACE_COUNTER = new AtomicInteger();

    /** The shared server and kubectl's working directory. */
    private record Session(TestApiServer server, Path binary, Path directory)
            implements AutoCloseable {
        static Session open() {
            Path binary = ExternalPrograms.kubectl();
            try {
                Path directory = Files.createTempDirectory("portolan-kubectl");
                TestApiServer server = TestApiServer.ofFederation();
                server.kubeconfig().write(directory.resolve("kubeconfig"));
                return new Session(server, binary, directory);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        KubectlRunner newKubectl() {
            KubectlRunner operator = new KubectlRunner(binary, directory, List.of());
            String namespace = "test-" + NAMESPACE_COUNTER.incrementAndGet();
            operator.run(
                            "create",
                            "-f",
                            operator.writeFile(
                                    namespace + ".yaml",
                                    """
                                    apiVersion: v1
                                    kind: Namespace
                                    metadata: {name: %s}
                                    """
                                            .formatted(namespace)))
                    .assertSuccess();
            return new KubectlRunner(binary, directory, List.of("--namespace", namespace));
        }

        @Override
        public void close() throws IOException {
            server.close();
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == KubectlRunner.class || type == TestApiServer.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Session session =
                context.getRoot()
                        .getStore(Namespace.create(KubectlExtension.class))
                        .computeIfAbsent("session", key -> Session.open(), Session.class);
        return parameter.getParameter().getType() == KubectlRunner.class
                ? session.newKubectl()
                : session.server();
    }

    /** Checks for kubectl early: JUnit turns a skip during parameter resolution into a failure. */
    @Override
    public void beforeAll(ExtensionContext context) {
        ExternalPrograms.require("kubectl");
    }
}
