package dev.portolan.interpreters.cel;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

/** A cache of compiled programs, bounded by the total length of their source texts. Thread-safe. */
public final class CelProgramCache {
    private final CelEnvironment environment;
    private final Cache<String, CelProgram> programs;

    public CelProgramCache(CelEnvironment environment, int maxCharacters) {
        this.environment = environment;
        programs =
                CacheBuilder.newBuilder()
                        .maximumWeight(maxCharacters)
                        .weigher((String text, CelProgram _) -> text.length())
                        .build();
    }

    /** Returns the cached result of {@link CelEnvironment#compile}. Failures are not cached. */
    public CelProgram compile(String text) {
        return programs.asMap().computeIfAbsent(text, environment::compile);
    }
}
