package dev.portolan.control.engines;

import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.store.log.DurableLog;
import dev.portolan.control.store.log.StateMachine;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The class loader of the Atomix engine. Atomix and Kryo 4 are no longer maintained, so the daemon
 * keeps their jars off its class path, in {@code lib/atomix}. This loader adds them, and defines
 * our classes that use them.
 */
public final class AtomixLoader extends URLClassLoader {
    /**
     * The name prefixes of the classes to define here. A class literal would load the class in the
     * parent.
     */
    private static final String ENTRY_POINT = "dev.portolan.control.engines.AtomixEngine";

    private static final String ENGINE_PACKAGE = "dev.portolan.control.engines.atomix.";

    /** The engine, as the classes of the parent loader see it. */
    public interface Engine {
        DurableLog start(ControlOptions options, StateMachine state, FatalHandler fatalHandler);
    }

    private AtomixLoader(List<URL> jars, ClassLoader parent) {
        super("atomix", jars.toArray(URL[]::new), parent);
    }

    /**
     * Loads the engine. Tests and benchmarks have Atomix on their class path, and need no further
     * loader.
     *
     * @throws IllegalStateException if the jars are not installed
     */
    static Engine load() {
        ClassLoader parent = AtomixLoader.class.getClassLoader();
        try {
            ClassLoader loader =
                    parent.getResource("io/atomix/protocols/raft/RaftServer.class") == null
                            ? new AtomixLoader(jars(), parent)
                            : parent;
            return loader.loadClass(ENTRY_POINT)
                    .asSubclass(Engine.class)
                    .getConstructor()
                    .newInstance();
        } catch (IOException | URISyntaxException | ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot load the atomix engine ("
                            + e
                            + "): install Portolan with its directory lib/atomix",
                    e);
        }
    }

    /** Returns this module's jar, and those in the directory {@code atomix} beside it. */
    private static List<URL> jars() throws IOException, URISyntaxException {
        URL ownJar = AtomixLoader.class.getProtectionDomain().getCodeSource().getLocation();
        List<URL> jars = new ArrayList<>(List.of(ownJar));
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(
                        Path.of(ownJar.toURI()).resolveSibling("atomix"), "*.jar")) {
            for (Path file : files) {
                jars.add(file.toUri().toURL());
            }
        }
        return jars;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.equals(ENTRY_POINT) && !name.startsWith(ENGINE_PACKAGE)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
