/**
 * The commands {@code backup} and {@code restore}. They write requests into the store and watch; the agents do the
 * work. Start at {@link BackupCommand} and {@link RestoreCommand}.
 */
package io.matriarch.tools.backup;
