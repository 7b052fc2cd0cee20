/**
 * The translation of Karmada's objects into Portolan's. Start reading at {@link
 * dev.portolan.compat.migrate.karmada.KarmadaMigration}. Pure.
 */
@NullMarked
package dev.portolan.compat.migrate.karmada;

import org.jspecify.annotations.NullMarked;
