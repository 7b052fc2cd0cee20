package dev.portolan.api;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/** A supplier that computes its value on first use and caches it. Thread-safe. */
final class MemoizingSupplier<T> implements Supplier<T> {
    private final Supplier<T> delegate;
    private volatile @Nullable T value;

    private MemoizingSupplier(Supplier<T> delegate) {
        this.delegate = delegate;
    }

    static <T> MemoizingSupplier<T> of(Supplier<T> delegate) {
        return new MemoizingSupplier<>(delegate);
    }

    @Override
    public T get() {
        T result = value;
        if (result == null) {
            synchronized (this) {
                result = value;
                if (result == null) {
                    result = delegate.get();
                    value = result;
                }
            }
        }
        return result;
    }
}
