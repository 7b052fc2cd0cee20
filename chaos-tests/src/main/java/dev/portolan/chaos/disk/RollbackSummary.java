package dev.portolan.chaos.disk;

/**
 * The changes that a power cut rolled back.
 *
 * @param files the number of files with unsynced changes
 * @param pages the number of 4096-byte pages restored to their old content
 * @param directoryChanges the number of creations, removals and renames undone
 */
public record RollbackSummary(int files, int pages, int directoryChanges) {}
