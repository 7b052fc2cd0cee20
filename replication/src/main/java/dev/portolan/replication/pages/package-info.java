/**
 * Content-addressed storage for the pages of volume snapshots. A page is stored once, under its
 * SHA-256, in an immutable pack file, however many files and generations contain it.
 */
@NullMarked
package dev.portolan.replication.pages;

import org.jspecify.annotations.NullMarked;
