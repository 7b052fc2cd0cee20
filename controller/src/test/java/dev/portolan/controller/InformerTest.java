package dev.portolan.controller;

import static dev.portolan.model.resource.WatchEvent.Type.ADDED;
import static dev.portolan.model.resource.WatchEvent.Type.DELETED;
import static dev.portolan.model.resource.WatchEvent.Type.MODIFIED;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class InformerTest {
    private final Informer<Integer> sizes =
            new Informer<>(object ->
                    Optional.of(Integer.valueOf(object.content().text("size")))
                            .filter(size -> size > 0));
    private final Informer<Integer>.Index<Integer> byTens = sizes.indexBy(size -> size / 10);

    @Test
    void movesAChangedObjectInEveryIndex() {
        assertThat(observe(ADDED, "b", "11")).containsExactly(11);
        assertThat(observe(ADDED, "a", "12")).containsExactly(12);
        var byOnes = sizes.indexBy(size -> size % 10);
        assertThat(byTens.get(1)).containsExactly(12, 11);
        assertThat(byTens.get(1, 1)).containsExactly(12);

        assertThat(observe(MODIFIED, "a", "21")).containsExactly(12, 21);

        assertThat(byTens.get(1)).containsExactly(11);
        assertThat(byOnes.get(1)).containsExactly(21, 11);
    }

    @Test
    void dropsAnObjectThatLosesItsView() {
        observe(ADDED, "a", "1");

        assertThat(observe(MODIFIED, "a", "0")).containsExactly(1);
        assertThat(byTens.get(0)).isEmpty();
    }

    @Test
    void keepsTheLastViewOfAnUnreadableObjectUntilItsDeletion() {
        observe(ADDED, "a", "1");

        assertThatThrownBy(() -> observe(MODIFIED, "a", "x"))
                .isInstanceOf(NumberFormatException.class);
        assertThat(byTens.get(0)).containsExactly(1);
        assertThat(observe(DELETED, "a", "x")).containsExactly(1);
        assertThat(byTens.get(0)).isEmpty();
    }

    private List<Integer> observe(WatchEvent.Type type, String name, String size) {
        var object =
                StoredObject.derived(
                        ResourceKey.of(ResourceType.NODES, name),
                        Revision.ZERO,
                        Document.empty().edit(root -> root.put("size", size)));
        return sizes.observe(new WatchEvent(type, Revision.ZERO, object, Optional.empty()));
    }
}
