/**
 * The data of a new cluster from the backups of another. It implements the port {@code Founding.Origin}.
 *
 * <p>{@link OriginCopy} restores, {@link SealedRecovery} replays, and {@link Detachment} cuts the ties to the source.
 * {@link TablespaceGate} keeps the first two out of directories that are in use.
 */
package io.matriarch.postgres.origin;
