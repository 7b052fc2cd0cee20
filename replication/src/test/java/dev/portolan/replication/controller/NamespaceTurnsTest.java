package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.Test;

import java.util.List;

final class NamespaceTurnsTest {
    @Test
    void aNamespaceThatSortsFirstCrowdsOutNoOther() {
        List<String> items = List.of("a1", "a2", "a3", "a4", "b1", "c1", "c2");

        assertThat(NamespaceTurns.take(items, item -> Namespace.of(item.substring(0, 1)), 5))
                .containsExactly("a1", "b1", "c1", "a2", "c2");
    }
}
